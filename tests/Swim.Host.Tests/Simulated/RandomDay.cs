namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Five members with all features on live through random faults and requests. Each step runs under the checks of the core. When all
/// faults are over they must agree on everything, by themselves.
/// </summary>
internal sealed class RandomDay
{
    private const string SeedName = "swim.example";
    private readonly VirtualCluster _cluster;
    private readonly VirtualJob _job;
    private readonly List<string> _story = [];
    private readonly List<(VirtualProcess Asker, List<QueryAnswer?> Answers)> _queries = [];
    private readonly HashSet<VirtualProcess> _processes = [];

    public RandomDay(int randomSeed)
    {
        _cluster = new VirtualCluster(randomSeed) { ChecksSteps = true };
        _job = new VirtualJob(_cluster, new ClusterJobOptions { RunOnEachSide = true });
        var key = _cluster.DrawKey();
        var options = Defaults with
        {
            Seeds = [SeedAddress.Parse(SeedName)],
            Signing = SwimSigning.Required,
            MembersPath = "members",
            RecordingPath = "recording",
            Tags = new Dictionary<string, string> { ["service.shop"] = "http://10.0.1.1:80" },
            QueryHandlers = new Dictionary<string, QueryHandler>
            {
                ["echo"] = (query, _) => new(query.Payload),
            },
        };
        _cluster.Degrade(percent: 1);
        _cluster.Form(5, options, machine => (machine.KeyFile, machine.Job) = ([key], _job));
        ListNames();
    }

    /// <summary>Returns a number that depends on all that happened.</summary>
    public long Play()
    {
        Action<VirtualMachine>[] actions =
        [
            Crash,
            LoseFiles,
            Restart,
            LeaveAndReturn,
            Pause,
            Split,
            LosePackets,
            JumpClock,
            FillDisk,
            SlowDisk,
            FailDns,
            Rotate,
            Tag,
            Publish,
            SetState,
            Ask,
        ];

        try
        {
            for (var count = 0; count < 25; count++, _cluster.Run(_cluster.Random.NextDouble() * 8))
            {
                var (action, machine) = (_cluster.Draw(actions), _cluster.Draw(_cluster.Machines));

                if (machine is { IsRunning: true, Member.IsDefunct: false, Process.IsPaused: false })
                {
                    _story.Add($"{_cluster.Seconds:0.0} {action.Method.Name} {machine.Number}");
                    _processes.Add(machine.Process);
                    action(machine);
                }
            }

            _cluster.Run(30);
            _cluster.Degrade(percent: 0);
            AssertAgreement();
            AssertHistories();
            return _processes.Sum(process => process.Parts.Member.Telemetry.Statistics.BytesSent);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"After {string.Join(", ", _story)}", failure);
        }
    }

    private void Later(Action action, int mostSeconds = 30)
    {
        var seconds = _cluster.Random.NextDouble() * mostSeconds;
        _story[^1] += $" for {seconds:0.0}";
        _cluster.After(seconds, action);
    }

    private void Crash(VirtualMachine machine)
    {
        machine.Crash();
        Later(() => Start(machine));
    }

    private void LoseFiles(VirtualMachine machine)
    {
        machine.MembersLines = null;
        Crash(machine);
    }

    private void Restart(VirtualMachine machine)
    {
        machine.Stop();
        Later(() => Start(machine), mostSeconds: 8);
    }

    /// <summary>A member that logged that it could not save its keys is given them by its operator.</summary>
    private static void Start(VirtualMachine machine)
    {
        machine.KeyFile =
            machine.Logged(TestLog.KeyProviderFailed) > 0 ? machine.Keys.Accepted : machine.KeyFile;
        machine.Start();
    }

    private void LeaveAndReturn(VirtualMachine machine)
    {
        machine.Leave();
        Later(() => machine.Do(machine.Member.Rejoin), mostSeconds: 8);
    }

    private void Pause(VirtualMachine machine) => machine.Process.Pause(_cluster.Random.Next(1, 30));

    private void Split(VirtualMachine machine)
    {
        _cluster.Split(machine, _cluster.Draw(_cluster.Machines));
        Later(_cluster.Network.Heal);
    }

    private void LosePackets(VirtualMachine _) => _cluster.Degrade(_cluster.Random.Next(20));

    private void JumpClock(VirtualMachine machine)
    {
        machine.ClockError = TimeSpan.FromSeconds(_cluster.Random.Next(-100_000, 100_000));
        Later(() => machine.ClockError = default);
    }

    private void FillDisk(VirtualMachine machine)
    {
        machine.IsDiskFull = true;
        Later(() => machine.IsDiskFull = false);
    }

    private void SlowDisk(VirtualMachine machine) => machine.DiskSeconds = _cluster.Random.Next(6);

    private void FailDns(VirtualMachine _)
    {
        _cluster.Names.Clear();
        _cluster.LookupSeconds = _cluster.Random.Next(6);
        Later(ListNames);
    }

    private void ListNames() => _cluster.Names[SeedName] = [.. _cluster.Machines.Select(one => one.EndPoint)];

    private static void Rotate(VirtualMachine machine) => machine.Rotate();

    private void Tag(VirtualMachine machine) =>
        machine.Tag(("service.shop", $"http://10.0.1.1:{_story.Count}"), ("weight", $"{_story.Count}"));

    private void Publish(VirtualMachine machine) => machine.Publish($"event {_story.Count}");

    private void SetState(VirtualMachine machine) => machine.SetState("state", (byte)_story.Count);

    private void Ask(VirtualMachine machine) => _queries.Add((machine.Process, machine.Ask("echo")));

    private void AssertAgreement()
    {
        var all = _cluster.Machines;
        _cluster.Within(120, () => _cluster.IsWhole);
        _cluster.Within(120, () => Agree(Owners) && Agree(Shops) && Agree(State));
        _cluster.Within(
            120,
            () => all.All(one => one.Keys.IsDone && one.Keys.Accepted.Contains(all[0].Keys.Accepted[0]))
        );
        _cluster.Within(60, () => all.All(one => one.KeyFile!.SequenceEqual(one.Keys.Accepted)));
        _cluster.Within(
            60,
            () =>
                _job.Runners is [var only]
                && only
                    == all.MinBy(one =>
                        (
                            Math.Max(one.Identity.Generation, one.Member.Metadata.Traits.RankedAs),
                            one.Identity.Generation
                        )
                    )
        );
        _cluster.Within(
            20,
            () => all.All(one => one.MembersLines is { } lines && MembersFile.Parse(lines).Members.Count == 4)
        );
        _cluster.Within(
            200,
            () => all.All(one => one.Hints.All(hint => hint.Kind == SwimHintKind.ClockBehind))
        );
        Assert.Equal(all.Count, all[0].Process.Services.Find("shop").Members.Count);

        // And all still works.
        var key = _cluster.Draw(all).Rotate();
        _cluster.Draw(all).Publish("last");
        _cluster.Within(90, () => all.All(one => one.Process.Published.Exists(next => next.Name == "last")));
        _cluster.Within(120, () => all.All(one => one.HasOnly(key)));

        bool Agree<T>(Func<VirtualMachine, T> view) => all.Select(view).Distinct().Count() == 1;
    }

    private void AssertHistories()
    {
        foreach (var (_, answers) in _queries.Where(query => query.Asker.IsRunning))
        {
            Assert.Null(answers[^1]);
            Assert.Distinct(answers.Select(answer => answer?.Member));
        }

        foreach (var process in _processes)
        {
            Assert.Distinct(process.Published.Where(next => !next.IsGap).Select(next => next.Name));
            ReplayedNode.Of(new MemoryStream(process.Recording.ToArray()), IncarnationSignatures.Recorded);
        }
    }

    private static ulong Owners(VirtualMachine at) =>
        new MapMaker(new OwnershipOptions())
            .Next(
                OwnershipMap.Empty,
                new MemberChoice(MemberFilter.All, "weight").From(at.Member.Snapshot),
                at.Identity
            )!
            .Fingerprint;

    private static string Shops(VirtualMachine at) =>
        string.Join(
            ' ',
            at.Process.Services.Find("shop").Members.Select(one => $"{one.Addresses[0]}").Order()
        );

    private static int State(VirtualMachine at) =>
        at.Member.Snapshot.TryGetState("state", out var value) ? value.Span[0] : 0;
}
