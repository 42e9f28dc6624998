namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Members that restart, share a name or have none move no keys between the others.</summary>
public sealed class NamePlacementTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly VirtualCluster _cluster = new();

    // Each placement that the first member has had, as the names or the endpoints by which its members are placed.
    private readonly List<string> _placements = [];

    [Fact]
    public void A_restart_at_the_same_address_changes_no_placement()
    {
        var all = Form("a", "b", "c");

        for (var restart = 0; restart < 12; restart++)
        {
            all[2].Start();
            _cluster.Run(1.2);
        }

        Assert.Equal(["a b c"], _placements);
    }

    [Fact]
    public void A_restart_at_a_new_address_changes_no_placement_and_the_keys_follow()
    {
        var all = Form("a", "b", "c");
        var tracker = Follow(all[1]);
        all[2].Crash();
        var moved = _cluster.Start(all[2].Options);
        _cluster.Within(5, () => tracker().Any(member => member.Identity == moved.Identity));
        _cluster.Run(30);
        Assert.Equal(["a b c"], _placements);
    }

    [Fact]
    public void A_newcomer_owns_keys_only_under_its_name()
    {
        var all = Form("a", "b");
        _cluster.Start(Named("c"), all[1]);
        _cluster.Run(10);
        Assert.Equal(["a b", "a b c"], _placements);
    }

    [Fact]
    public void A_newcomer_without_a_name_is_asked_for_its_traits_and_placed_by_its_endpoint()
    {
        var all = Form("a", "b");
        _cluster.Start(null, all[1]);
        _cluster.Within(1.5, () => _placements.Count == 2);
        _cluster.Run(10);
        Assert.Equal(["a b", "#3 a b"], _placements);
    }

    [Fact]
    public void Running_members_that_share_a_name_are_placed_by_their_endpoints()
    {
        var all = Form("a", "b");
        var second = _cluster.Start(all[1].Options);
        _cluster.Within(1.5, () => _placements.Count == 2);
        _cluster.Run(10);
        second.Stop();
        _cluster.Run(2);
        Assert.Equal(["a b", "#2 #3 a", "a b"], _placements);
        Assert.False(all[0].Member.Snapshot.GetMetadata(all[1].Identity).Traits!.HasNamesake);
    }

    [Fact]
    public void Beside_the_second_release_a_shared_name_counts_as_it_does_there()
    {
        var all = Form("a", "b", "c");
        all[1].Do(() => all[1].Member.Metadata.Traits = new(ReportsNamesakes: false));
        all[1].Do(all[1].Member.Metadata.SayTraits);
        _cluster.Run(2);
        all[2].Crash();
        _cluster.Start(all[2].Options);
        _cluster.Run(30);
        Assert.Equal(["a b c", "#3 #4 a b", "a b c"], _placements);
    }

    [Fact]
    public void All_are_placed_by_their_endpoints_while_a_member_ignores_the_request_for_traits()
    {
        var all = _cluster.Form(
            2,
            prepare: one => one.Options = one.Options with { Name = $"m{one.Number}" }
        );
        var requests = 0;
        var placed = Follow(all[0], () => requests++);
        placed();
        var old = _cluster.Start(null, all[0]);
        Assert.InRange(_cluster.Within(10, () => Describe(placed()) != "m1 m2"), Timeout.TotalSeconds, 7);
        Assert.Equal("#1 #2 #3", Describe(placed()));

        old.Start();
        _cluster.Run(1);
        Assert.Equal("#1 #2 #3", Describe(placed()));
        old.Stop();
        _cluster.Run(1);
        Assert.Equal("m1 m2", Describe(placed()));
        Assert.Equal(1, requests);
    }

    [Fact]
    public void A_member_that_joins_silent_ones_agrees_with_them_at_once()
    {
        var old = _cluster.Form(2);
        var named = _cluster.Start(Named("new"), old[0]);
        var placed = Follow(named, () => { });
        placed();
        _cluster.Within(1, () => _cluster.IsWhole);
        Assert.Equal("#1 #2 #3", Describe(placed()));
    }

    [Fact]
    public void A_newcomer_that_crashes_before_it_has_sent_its_name_changes_no_placement()
    {
        var all = Form("a", "b", "c");
        var never = _cluster.Add();
        all[0].Hears(never);
        _cluster.Run(60);
        Assert.Contains(all[0].Process.Events, seen => seen.Kind == SwimEventKind.MemberDown);
        Assert.Equal(["a b c"], _placements);
    }

    [Fact]
    public void A_newcomer_that_stalls_before_it_has_sent_its_name_moves_no_other_keys()
    {
        var all = Form("a", "b");
        var slow = _cluster.Add(Named("c"), all[0]);
        all[0].Process.Opened = (source, _) =>
        {
            if (source.EndPoint.Equals(slow.EndPoint))
            {
                all[0].Process.Opened = null;
                slow.Process.Pause(4.5);
            }
        };
        slow.Start();
        _cluster.Run(30);
        Assert.Equal(["a b", "a b c"], _placements);
    }

    [Fact]
    public void A_member_that_only_answers_the_request_for_traits_gets_no_keys_by_weight()
    {
        var all = Form("a", "b");
        var bystander = _cluster.Start(null, all[0]);
        _cluster.Run(5);
        var snapshot = all[0].Member.Snapshot;
        Assert.NotNull(snapshot.GetMetadata(bystander.Identity).Traits);
        Assert.Equal("#1 #2", Describe(new MemberChoice(MemberFilter.All, "weight").From(snapshot)));
    }

    [Theory]
    [InlineData(true, "#1 #2")]
    [InlineData(false, "m1 m2")]
    public void A_silent_member_that_owns_nothing_counts_only_without_the_second_release(
        bool reportsNamesakes,
        string placement
    )
    {
        var all = _cluster.Form(
            3,
            prepare: one => one.Options = one.Options with { Name = one.Number < 3 ? $"m{one.Number}" : null }
        );
        all[1].Do(() => all[1].Member.Metadata.Traits = new(ReportsNamesakes: reportsNamesakes));
        all[1].Do(all[1].Member.Metadata.SayTraits);
        _cluster.Run(2);
        var snapshot = all[0].Member.Snapshot;
        var chosen = new MemberChoice(new MemberFilter { Names = ["m1", "m2"] }).From(snapshot);
        Assert.Equal(
            placement,
            Describe(new NameTracker(Timeout, () => { }).Apply(chosen, snapshot, default))
        );
    }

    private static SwimNodeOptions Named(string name) => VirtualCluster.Defaults with { Name = name };

    private static string Describe(ChosenMember[] members) =>
        string.Join(
            ' ',
            members
                .Select(member => member.Name ?? $"#{(byte)member.Identity.AddressBits}")
                .Order(StringComparer.Ordinal)
        );

    private VirtualMachine[] Form(params string[] names)
    {
        var all = _cluster.Form(
            names.Length,
            prepare: one => one.Options = one.Options with { Name = names[one.Number - 1] }
        );
        var placed = Follow(all[0]);
        all[0].Process.Told = _ => Record();
        Record();
        return all;

        void Record()
        {
            var placement = Describe(placed());

            if (_placements.LastOrDefault() != placement)
            {
                _placements.Add(placement);
            }
        }
    }

    /// <summary>Stands for the ownership of a member: follows its events, and returns a function that gives the placement now.</summary>
    private Func<ChosenMember[]> Follow(VirtualMachine machine, Action? request = null)
    {
        var tracker = new NameTracker(
            Timeout,
            request ?? (() => _cluster.After(0, () => machine.Do(machine.Member.Metadata.RequestTraits)))
        );
        machine.Process.Told = _ => Place();
        return Place;

        ChosenMember[] Place()
        {
            var snapshot = machine.Member.Snapshot;
            var chosen = new MemberChoice(MemberFilter.All).From(snapshot);
            return tracker.Apply(chosen, snapshot, TimeSpan.FromTicks(_cluster.Ticks));
        }
    }
}
