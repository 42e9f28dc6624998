namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Members write values, removals, lifetimes, tags and events of all sizes: at once after their start, while they serve, just before their stop and
/// during it. The checks ask whether what was acknowledged is there, and not only whether the members agree.
/// </summary>
internal sealed class StateWorkload(FaultRun run) : Workload(run)
{
    // The sizes lie above and below what a sync and a datagram carry, and at the limit.
    private static readonly int[] Sizes =
    [
        0,
        1,
        50,
        50,
        300,
        1024,
        1025,
        1040,
        1100,
        1200,
        2000,
        9000,
        SharedItem.MaxLength,
    ];
    private static readonly byte[] Bulk = new byte[SharedItem.MaxLength];
    private static readonly int[] Warnings = [32, 64, 65];

    private readonly WriteHistory _history = new(run);
    private readonly EventHistory _events = new(run);
    private readonly Dictionary<VirtualProcess, string> _tags = [];
    private readonly List<ReadinessChecker> _joins = [];
    private readonly List<SimulatedWatcher> _watchers = [];
    private int _count;
    private int _ownStates;
    private int _refusals;

    public override double Pace => 1;

    public override Guarantee[] Guarantees => [Guarantee.WritesSurvive];

    public override IEnumerable<Floor> Floors =>
        [
            new("keys of shared state", _history.Keys.Count, LeastMean: 15),
            new("checked joins", _joins.Count(join => join.HasChecked), LeastMean: 1),
            new("writes", _history.All.Count(), LeastMean: 15),
            new("watchers", _watchers.Count(one => one.Process.IsRunning), LeastMean: 1),
            new(
                "events that were owed in spite of a fault",
                _events.OwedAfterCut,
                LeastMean: HasCutAmongFaults ? 6 : 0
            ),
            new("refusals for lack of room", _refusals, LeastMean: 0),
            new("writes that may be lost", _history.All.Count(_history.Holders.MayBeLost), LeastMean: 0),
        ];

    /// <summary>How many values of 64 KiB the first instance writes, so that a slow link needs many seconds for the state.</summary>
    public int BulkValues { get; init; }

    /// <summary>For how many keys the members have room; null for the product's limit, which no run reaches.</summary>
    public int? Room { get; init; }

    private bool HasCutAmongFaults =>
        !Run.Scenario.HasTimes && Run.Scenario.Faults.Any(one => one.Has(Harm.Silence));

    public override void Prepare(VirtualMachine machine) => Cluster.Room = Room;

    public override void Started(VirtualProcess process)
    {
        process.Told += occurred => Follow(process, occurred);
        process.Log.OnLog += entry =>
            Require(
                !Warnings.Contains(entry.Id) || IsUnanswered(process, entry) || LacksTags(process, entry),
                $"Needless warning at {process}: {entry.Message}"
            );

        _history.Holders.Follow(process);
        _events.Follow(process);
        _joins.Add(new ReadinessChecker(Run, process, _joins));

        // This is the moment at which WaitWhileJoiningAsync returns.
        process.Member.Life.When(
            life => life.HasState,
            () => Cluster.After(0, () => CheckIfServing(process))
        );

        foreach (
            var key in Enumerable
                .Range(0, Fleet.All.Count == 1 ? BulkValues : 0)
                .Select(index => $"bulk {index}")
        )
        {
            Write(process, key, Bulk, double.PositiveInfinity, () =>
                process.Member.Writes.SetState(key, Bulk)
            );
        }

        Use(process);
        Use(process);
    }

    public override void Stopping(VirtualProcess process)
    {
        Use(process);
        Cluster.After(0.02 * Random.NextDouble(), () => Use(process));
        Cluster.After(Random.Draw([0.5, 8]) - 0.001, () => Use(process));
    }

    public override void Work()
    {
        if (Fleet.Running.Count > 0)
        {
            Use(Random.Draw(Fleet.Running));
        }

        Watch();

        if (Random.Next(4) == 0 && Fleet.Serving is [_, _, ..] racers)
        {
            Race(racers);
        }

        if (Fleet.Serving.FindAll(one => one.IsReady) is [_, ..] readers && _history.Keys is [_, ..] keys)
        {
            _history.Check(Random.Draw(readers), Random.Draw(keys));
        }
    }

    public override void Finish()
    {
        Cluster.Run(45);
        _history.IsSettled = true;
        Assert.NotEmpty(_history.Keys);
        Fleet.Running.ForEach(_history.CheckAll);
        _events.CheckAll();
        _watchers.FindAll(one => one.Process.IsRunning).ForEach(one => one.Check());

        foreach (var (owner, tag) in _tags.Where(pair => pair.Key.IsRunning))
        {
            Assert.True(
                Fleet.Running.TrueForAll(one =>
                    one.Member.Snapshot.GetMetadata(owner.Identity).Tags.GetValueOrDefault("tag") == tag
                ),
                $"Lost tag of {owner}"
            );
        }
    }

    /// <summary>Whether a warning of an unconfirmed handover is justified, because all members that stay are paused. The writes must still survive.</summary>
    private bool IsUnanswered(VirtualProcess process, LogEntry entry) =>
        entry.Id == TestLog.DataNotHandedOver
        && Fleet.Running.TrueForAll(other => other == process || other.IsStopping || other.IsPaused);

    /// <summary>Whether a warning of missing tags is justified. A member that has all values does not wait long for tags.</summary>
    private bool LacksTags(VirtualProcess process, LogEntry entry) =>
        entry.Id == TestLog.JoinIncomplete
        && Fleet.Running.Exists(other =>
            entry.Message.Contains($"tags of {other.Identity.EndPoint}", StringComparison.Ordinal)
            && process.Member.Snapshot.Data.Lacks(other.Member.Snapshot.Data.MetadataOf(other.Identity)!)
        );

    private void CheckIfServing(VirtualProcess process)
    {
        if (process.IsServing)
        {
            _history.CheckAll(process);
        }
    }

    private void Follow(VirtualProcess process, SwimEvent<NodeIdentity> occurred)
    {
        if (occurred.Kind == SwimEventKind.Defunct)
        {
            _events.LeftAt[process.Identity] = Now;
        }

        if (
            occurred is { Kind: SwimEventKind.MemberDown, After.HasLeft: false }
            && _events.LeftAt.ContainsKey(occurred.Identity)
        )
        {
            Require(false, $"Failed stop: {process} takes the leave of {occurred.Identity} for a failure");
        }
    }

    /// <summary>
    /// A warning or a missed leave shows that a timer has run out, which the manual rules out only on an ordinary day and before the first fault.
    /// The failure is thrown later, because the member catches what its callbacks throw.
    /// </summary>
    private void Require(bool holds, string failure)
    {
        if (!holds && (Run.Scenario.IsOrdinaryDay || !Timeline.Has(WriteHistory.Faults, 0, Now)))
        {
            Cluster.After(0, () => Assert.Fail(failure));
        }
    }

    private void Use(VirtualProcess process)
    {
        if (!process.IsAvailable || !(process.IsServing || process.IsStopping))
        {
            return;
        }

        var bytes = new byte[Random.Draw(Sizes)];
        Array.Fill(bytes, (byte)++_count);
        var key = Random.Next(3) == 0 ? $"shared {Random.Next(4)}" : $"key {_count}";
        var lifetime = Random.Draw([3, 20, 60]);
        var member = process.Member;

        switch (Random.Next(10))
        {
            case < 4:
                Write(process, key, bytes, double.PositiveInfinity, () => member.Writes.SetState(key, bytes));
                break;
            case 4:
                Write(process, key, bytes, lifetime, () =>
                    process.Parts.Lifetimes.Set(key, bytes, TimeSpan.FromSeconds(lifetime))
                );
                break;
            case 5:
                var known = Random.Draw([key, .. _history.Keys]);
                Write(process, known, null, 0, () => process.Parts.Lifetimes.Remove(known));
                break;
            case 6 when Random.Next(2) == 0:
                var own = $"{SharedItem.ReservedPrefix}own {_count}";
                process.Machine.Do(() => member.Life.WhenWritable(() => SetOwnState(member, own)));
                break;
            case 6:
                _tags[process] = $"{_count}".PadRight(Math.Min(bytes.Length, 30_000));
                process.Machine.Tag(("tag", _tags[process]));
                break;
            default:
                var name = $"event {_count}";
                process.Machine.Do(() => Publish(process, name, bytes));
                break;
        }
    }

    /// <summary>Watchers begin at any time. Every third one stalls until the end, and the others read a little now and then.</summary>
    private void Watch()
    {
        if (Random.Next(4) == 0 && Fleet.Serving is [_, ..] members)
        {
            var (text, isPrefix) = Random.Draw([
                ("", true),
                ("", true),
                ("shared ", true),
                ("shared 1", false),
            ]);
            _watchers.Add(new(Random.Draw(members), text, isPrefix));
        }

        foreach (var watcher in _watchers.Where((one, index) => index % 3 > 0 && one.Process.IsAvailable))
        {
            watcher.Read(Random.Draw([0, 0, 1, 10]));
        }
    }

    /// <summary>R17.10: Swim's own states do not need the application's room, so this throws nothing.</summary>
    private void SetOwnState(HostedMember member, string key)
    {
        if (Room is not null && _ownStates++ < Room / 2 && !member.Snapshot.HasLeft)
        {
            member.Instance.SetState(key, new byte[1], member.Runtime);
        }
    }

    /// <summary>Two members write one key so close together that the second has not seen the first write. So only their clocks order the writes.</summary>
    private void Race(List<VirtualProcess> racers)
    {
        var key = $"race {++_count}";

        foreach (var delay in new[] { 0, 0.0001 })
        {
            var racer = Random.Draw(racers);
            byte[] bytes = [(byte)++_count];
            Cluster.After(delay, Set);

            void Set()
            {
                if (racer.IsServing)
                {
                    Write(racer, key, bytes, double.PositiveInfinity, () =>
                        racer.Member.Writes.SetState(key, bytes)
                    );
                }
            }
        }
    }

    /// <summary>A write that still waits for the first sync when its member leaves by <c>LeaveAsync</c> is refused, and so not acknowledged.</summary>
    private void Write(VirtualProcess process, string key, byte[]? value, double lifetime, Action write)
    {
        process.Machine.Do(() => process.Member.Life.WhenWritable(Record));

        void Record()
        {
            if (
                (!process.Member.Snapshot.HasLeft || process.Member.Life.Now.IsFinishing)
                && (_history.Keys.Contains(key) || FitsTogether(_history.Keys.Count))
            )
            {
                var snapshot = process.Member.Snapshot;
                var addsKey =
                    value is not null
                    && snapshot.Data.Find(new(SharedItemKind.State, key, default, 0, 0, default)) is null;
                TryAdd(
                    () => _history.Record(process, key, value, lifetime, write),
                    mayBeRefused: addsKey && snapshot.StateCount >= Room
                );
            }
        }
    }

    private void Publish(VirtualProcess process, string name, byte[] payload)
    {
        if (FitsTogether(_events.MostStored + 1))
        {
            TryAdd(() => _events.Publish(process, name, payload), mayBeRefused: _events.Count >= Room);
        }
    }

    /// <summary>Whether all members together add less than twice the room, as the guarantee requires. <see cref="FullStateTests"/> go beyond that.</summary>
    private bool FitsTogether(int count) => Room is null || count < 2 * Room;

    /// <summary>R17.10: only the application's new keys and events are refused, and only by a member that is full.</summary>
    private void TryAdd(Action add, bool mayBeRefused)
    {
        try
        {
            add();
        }
        catch (SwimException refusal) when (refusal.Error == SwimError.NoRoom && mayBeRefused)
        {
            _refusals++;
        }
    }
}
