namespace Swim.Host.Tests.Simulated;

/// <summary>What the driver and the context promise to every extension.</summary>
public sealed class DriverTests
{
    private const string Name = "swim:probe";

    private readonly VirtualCluster _cluster = new();
    private readonly Dictionary<int, ExtensionDriver<Probe>> _drivers = [];

    [Fact]
    public void An_extension_is_told_of_each_phase_and_of_each_doubt()
    {
        var seed = _cluster.Add();
        seed.HasRoute = false;
        var one = Start(seed);
        _cluster.Run(10);
        Assert.Equal(MemberPhase.Seeking, Of(one).Told.Phase);
        Assert.False(Of(one).Told.Permit.MayTrustCache);

        seed.HasRoute = true;
        seed.Start();
        _cluster.Within(30, () =>
            Of(one).Told
                is {
                    Phase: MemberPhase.Joined,
                    Permit: { MayTrustCache: true, MayFoundLease: true },
                    MayBeUnheard: false
                }
        );
        seed.HasRoute = false;
        _cluster.Within(60, () => !Of(one).Told.Permit.MayTrustCache);
        one.Leave();
        _cluster.Within(1, () => Of(one).Told.Phase == MemberPhase.Left);
    }

    [Fact]
    public void An_extension_is_told_which_members_have_changed()
    {
        var all = Form(3);
        _cluster.Run(10);
        Of(all[0]).ChangedMembers.Clear();

        all[2].Tag(("zone", "west"));
        _cluster.Run(5);

        Assert.Equal([all[2].Identity], Of(all[0]).ChangedMembers);
    }

    [Fact]
    public void The_state_of_a_peer_tells_an_end_a_leave_a_silence_and_a_restart_apart()
    {
        var all = Form(6);
        var processes = Array.ConvertAll(all, one => one.Identity);
        _cluster.Split(all[2], all[3]);
        all[1].Crash();
        all[4].Leave();
        _cluster.Run(40);
        all[0].Remove(all[3]);
        all[5].Start();
        _cluster.Run(5);

        Assert.Equal(
            "Active Silent,ended Silent Removed Left Replaced,ended",
            string.Join(' ', processes.Select(all[0].Process.Context.StateOf).Select(Describe))
        );
        Assert.Equal(
            [all[4].Identity, all[5].Identity],
            _drivers[1].Topic.Receivers.OrderBy(one => one.Generation)
        );

        static string Describe(PeerState state) => $"{state.Standing}{(state.HasEnded ? ",ended" : "")}";
    }

    [Theory]
    [InlineData(0.5, "Finish:Joined Finish:Left Finish:Left Stop")]
    [InlineData(60, "Finish:Joined RanOutOfTime Finish:Left Finish:Left Stop")]
    public void A_member_leaves_when_the_work_is_done_or_its_time_is_up_and_then_waits_no_more(
        double seconds,
        string story
    )
    {
        var one = Form(2)[1];
        Of(one).WorkTime = TimeSpan.FromSeconds(seconds);
        one.Process.Stop();

        var expected = Math.Min(seconds, one.Options.LeaveTimeout.TotalSeconds);
        Assert.InRange(
            _cluster.Within(3, () => one.Member.Snapshot.HasLeft),
            expected - 0.001,
            expected + 0.3
        );
        _cluster.Within(0.5, () => !one.IsRunning);
        Assert.Equal(story, string.Join(' ', Of(one).Story));
    }

    [Fact]
    public void A_stop_that_loses_its_patience_also_ends_the_wait_of_a_disposal()
    {
        var one = Form(1)[0];
        Of(one).WorkTime = TimeSpan.FromHours(1);
        _drivers[1].FinishAsync(Ending.Stop, TimeSpan.FromSeconds(1), CancellationToken.None);
        var disposal = _drivers[1].FinishAsync(Ending.Stop, TimeSpan.FromMinutes(1), CancellationToken.None);

        _cluster.Within(2, () => disposal.IsCompletedSuccessfully);
    }

    [Fact]
    public void An_extension_that_throws_is_stopped_and_logged_and_the_others_continue()
    {
        var all = Form(2);
        all[1].Process.Log.OnLog = _ => { };
        LoadBoard.Attach(all[0].Process.Context, () => 7);
        var other = LoadBoard.Attach(all[1].Process.Context, () => 1).Shared;
        _drivers[2].Post(() => throw new InvalidOperationException());
        _cluster.Run(5);

        Assert.Equal(["Stop"], Of(all[1]).Story);
        Assert.Contains(Name, Assert.Single(all[1].Process.Log.Entries(88)).Message);
        Assert.Empty(_drivers[1].Topic.Receivers);
        Assert.Equal(7, other.Total);
    }

    [Fact]
    public void A_message_that_is_not_accepted_is_reported_under_the_lock()
    {
        var all = Form(2);
        var gone = all[1].Identity;
        all[1].Process.Stop();
        _cluster.Run(5);
        Exception? failure = null;

        _drivers[1].Send(gone, new byte[1], exception => failure = exception);

        Assert.Null(failure);
        _cluster.Within(1, () => failure is SwimMessageException { Error: MessageError.MemberGone });
    }

    [Fact]
    public void An_extension_that_falls_behind_is_told_how_many_events_it_has_missed()
    {
        var one = Form(1)[0];

        for (var number = 0ul; number < 1030; number++)
        {
            _drivers[1].Tell(new ClusterEvent(Name, default, default, number));
        }

        _drivers[1].Tell(new ClusterEvent("other", default, default, 0));
        _cluster.Run(1);

        Assert.Equal(1024, Of(one).Events.Count);
        Assert.Equal([6, 0], Of(one).Events.Take(2).Select(published => published.Missed));
    }

    private Probe Of(VirtualMachine machine) => _drivers[machine.Number].Shared;

    private VirtualMachine[] Form(int size) => _cluster.Form(size, prepare: Prepare);

    private VirtualMachine Start(VirtualMachine seed)
    {
        var machine = _cluster.Add(null, seed);
        Prepare(machine);
        return machine.Start();
    }

    private void Prepare(VirtualMachine machine)
    {
        var use = new TopicUse(Name) { Publishes = true, ReceivesEvents = true };
        machine.Attach = process =>
            _drivers[machine.Number] = process.Context.Attach(effects => new Probe(effects), use);
    }

    /// <summary>Keeps what it is told, and has work for a while when it is first asked to finish.</summary>
    private sealed class Probe(IExtensionEffects effects) : Extension(effects)
    {
        private bool _isWorking;

        public MemberView Told { get; private set; } = MemberView.NotStarted;
        public HashSet<NodeIdentity> ChangedMembers { get; } = [];
        public List<string> Story { get; } = [];
        public List<ClusterEvent> Events { get; } = [];
        public TimeSpan WorkTime { get; set; }

        public override bool HasUnfinishedWork => _isWorking;

        public override void Changed(IReadOnlyCollection<NodeIdentity> members)
        {
            Told = View;
            ChangedMembers.UnionWith(members);
        }

        public override void Received(ClusterEvent received) => Events.Add(received);

        public override void Finish(Ending ending)
        {
            if (Story.Count == 0)
            {
                _isWorking = true;
                WakeAfter(WorkTime);
            }

            Story.Add($"Finish:{View.Phase}");
        }

        public override void Tick() => _isWorking = false;

        public override void RanOutOfTime() => Story.Add(nameof(RanOutOfTime));

        public override void Stop() => Story.Add(nameof(Stop));
    }
}
