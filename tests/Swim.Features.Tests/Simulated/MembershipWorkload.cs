using Swim.ServiceDiscovery;

namespace Swim.Features.Tests;

/// <summary>
/// Members change their tags and shared state, publish events, ask queries and rotate their keys. Each step of the core runs under its checks,
/// and is recorded. When all faults are over, the members must agree on everything by themselves.
/// </summary>
internal sealed class MembershipWorkload : Workload
{
    private readonly VirtualJob _job;
    private readonly bool _isSigned;
    private readonly Dictionary<VirtualProcess, VirtualJob.Worker> _workers = [];
    private readonly Dictionary<VirtualProcess, ServiceTable> _services = [];
    private readonly List<(VirtualProcess Asker, List<QueryAnswer?> Answers)> _queries = [];
    private int _changes;

    public MembershipWorkload(FaultRun run)
        : base(run)
    {
        Cluster.ChecksSteps = true;
        _isSigned = Random.Next(8) == 0;
        _job = new VirtualJob(Cluster, new ClusterJobOptions { RunOnEachSide = true })
        {
            Identity = JobIdentity.Named("on each side"),
        };
    }

    public override double Pace => 4;

    public override bool NeedsKey => true;

    private List<VirtualMachine> Machines => Fleet.Running.ConvertAll(one => one.Machine);

    /// <summary>The time that the members have left to agree: until the recovery deadline, and at least enough to spread their last changes.</summary>
    private double TimeLeft => Math.Max(Run.RecoveryDeadline - Now, 30);

    public override void Prepare(VirtualMachine machine) =>
        machine.Options = machine.Options with
        {
            Signing = _isSigned ? SwimSigning.Required : machine.Options.Signing,
            MembersPath = "members",
            RecordingPath = "recording",
            KeyRetention = TimeSpan.FromMinutes(5),
            Tags = new Dictionary<string, string>(machine.Options.Tags)
            {
                ["service.shop"] = "http://10.0.1.1:80",
            },
            QueryHandlers = new Dictionary<string, QueryHandler>
            {
                ["echo"] = (query, _) => new(query.Payload),
            },
        };

    public override void Attach(VirtualProcess process) =>
        _services[process] = VirtualDiscovery.Attach(process);

    public override void Started(VirtualProcess process) =>
        _workers[process] = _job.StartAt(process.Machine, process);

    public override void Work()
    {
        if (Fleet.Serving.FindAll(one => one.Context.View.Phase == MemberPhase.Joined) is not [_, ..] joined)
        {
            return;
        }

        var machine = Random.Draw(joined).Machine;
        _changes++;

        switch (Random.Next(9))
        {
            case 0 or 1:
                Tag(machine);
                break;
            case 2 or 3:
                machine.Publish($"event {_changes}");
                break;
            case 4 or 5:
                machine.SetState("state", (byte)_changes);
                break;
            case 6 or 7:
                _queries.Add((machine.Process, machine.Ask("echo")));
                break;
            // Premise 3: no rotation begins while a member is cut off.
            case 8 when Fleet.IsWhole && Now >= 5:
                Timeline.Tell($"{machine.Process} begins to rotate the keys");
                ConfigureStoppedMachines(machine, machine.Rotate());
                break;
        }
    }

    public override void Finish()
    {
        RequireAgreement();
        RequireFunction();

        foreach (var (_, answers) in _queries.Where(query => query.Asker.IsRunning))
        {
            Assert.Null(answers[^1]);
            Assert.Distinct(answers.Select(answer => answer?.Member));
        }

        foreach (var process in Fleet.All)
        {
            Assert.Distinct(
                process
                    .Published.Where(next => !next.IsGap && next.Name.StartsWith("event"))
                    .Select(next => next.Name)
            );
            ReplayedNode.Of(
                new MemoryStream(process.Recording.ToArray()),
                _isSigned ? IncarnationSignatures.Recorded : null
            );
        }
    }

    /// <summary>What the placement of shard keys is computed from.</summary>
    private static string Weights(VirtualMachine at) =>
        string.Join(
            ' ',
            new MemberChoice(MemberFilter.All, "weight")
                .From(at.Member.Snapshot)
                .Select(one => (one.Identity, one.Weight))
        );

    private string Shops(VirtualMachine at) =>
        string.Join(
            ' ',
            _services[at.Process].Find("shop").Members.Select(one => $"{one.Addresses[0]}").Order()
        );

    private static int State(VirtualMachine at) =>
        at.Member.Snapshot.TryGetState("state", out var value) ? value.Span[0] : 0;

    /// <summary>R18.3: a rotation does not wait for a member that has left or has never joined, so the operator adds the key to its file.</summary>
    private void ConfigureStoppedMachines(VirtualMachine rotating, SwimKey key)
    {
        var machines = Fleet.All.Select(process => process.Machine).Distinct();

        foreach (var machine in machines.Where(one => !one.IsRunning || one.Process.IsStopping))
        {
            if (rotating.Member.Snapshot.StandingOf(machine.Identity) is Standing.Left or Standing.Unknown)
            {
                machine.KeyFile = [.. machine.KeyFile!.TakeLast(KeyRing.MaxKeys - 1), key];
            }
        }
    }

    private void Tag(VirtualMachine machine)
    {
        var tags = new Dictionary<string, string>(machine.Options.Tags)
        {
            ["service.shop"] = $"http://10.0.1.1:{_changes}",
            ["weight"] = $"{_changes}",
        };
        machine.Do(() => machine.Member.Metadata.SetTags(tags));
    }

    private void RequireAgreement()
    {
        var all = Machines;
        var oldest = all.MinBy(one =>
            (Math.Max(one.Identity.Generation, one.Member.Metadata.Traits.RankedAs), one.Identity.Generation)
        )!;
        Cluster.Within(
            TimeLeft,
            () => Agree(Weights) && Agree(Shops) && Agree(State) && Agree(one => one.Keys.Ring.Id),
            "The members disagree"
        );
        Assert.Equal(all.Count, _services[all[0].Process].Find("shop").Members.Count);
        Cluster.Within(
            TimeLeft,
            () => all.TrueForAll(one => _workers[one.Process].Active is not null == (one == oldest)),
            "The job without a lease does not run at the oldest member alone"
        );

        // A newcomer may again list an instance that is long gone, and must first find that instance silent.
        Cluster.Within(TimeLeft, () => Fleet.IsWhole, "The instances do not form one cluster");
        Cluster.Within(
            20,
            () =>
                all.TrueForAll(one =>
                    one.MembersLines is { } lines && IsCurrent(one, MembersFile.Parse(lines))
                ),
            "A members file is out of date"
        );

        // R17.12: the file has the active members, and besides those only silent members, which may be running behind a partition.
        bool IsCurrent(VirtualMachine one, MembersFile file)
        {
            var members = file.Members.Select(NodeIdentity.Unknown).ToLookup(one.Member.IsActive);
            return members[true].Count() == Math.Min(all.Count - 1, RememberedMembers.MaxMembers)
                && members[false]
                    .All(address =>
                        one.Member.Snapshot.TryGetMember(address, out var known) && !known.HasLeft
                    );
        }

        bool Agree<T>(Func<VirtualMachine, T> view) => all.Select(view).Distinct().Count() == 1;
    }

    /// <summary>Events still spread, and the keys can still be rotated. A rotation waits for lost members until <c>KeyRetention</c> is over.</summary>
    private void RequireFunction()
    {
        var all = Machines;
        var key = Random.Draw(all).Rotate();
        Random.Draw(all).Publish("last");
        Cluster.Within(
            90,
            () => all.TrueForAll(one => one.Process.Published.Exists(next => next.Name == "last")),
            "An event does not spread"
        );
        Cluster.Within(400, () => all.TrueForAll(one => one.HasOnly(key)), "A rotation does not end");
        Cluster.Within(
            60,
            () => all.TrueForAll(one => one.KeyFile!.SequenceEqual(one.Keys.Accepted)),
            "A file of keys is out of date"
        );
        Cluster.Within(
            200,
            () => all.TrueForAll(one => one.Hints.All(hint => StillHolds(hint, one))),
            "A hint stays"
        );
    }

    /// <summary>Whether the trouble that a hint names has outlasted the faults.</summary>
    private bool StillHolds(SwimHint hint, VirtualMachine at) =>
        hint switch
        {
            { Kind: SwimHintKind.ClockBehind } => true,

            // UDP stays blocked until the end of a run.
            { Kind: SwimHintKind.LostLink } => Timeline.Has(Harm.NoDatagrams, Now, Now),

            // The last instance says that no member answers, unless it has heard the leave of every member that it has known.
            { IsOfIsolation: true } => Fleet.Running.Count == 1
                && Fleet.All.Exists(other =>
                    at.Member.Snapshot.StandingOf(other.Identity) == Standing.Silent
                ),
            _ => false,
        };
}
