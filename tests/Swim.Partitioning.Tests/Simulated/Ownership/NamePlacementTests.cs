namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Members that restart, share a name or have none move no keys between the others.</summary>
public sealed class NamePlacementTests
{
    private readonly VirtualCluster _cluster = new();

    // Each placement that the first member has had, as the names or the endpoints by which its members are placed.
    private readonly List<string> _placements = [];

    [Fact]
    public void A_restart_at_the_same_address_moves_no_other_keys()
    {
        var all = Form("a", "b", "c");

        for (var restart = 0; restart < 12; restart++)
        {
            all[2].Start();
            _cluster.Run(1.2);
            Assert.Equal("a b c", _placements[^1]);
        }

        Assert.Subset(new HashSet<string> { "a b c", "a b" }, _placements.ToHashSet());
    }

    [Fact]
    public void A_restart_at_a_new_address_changes_no_placement_and_the_keys_follow()
    {
        var all = Form("a", "b", "c");
        all[2].Crash();
        var moved = Start(all[2].Options, all[0]);
        _cluster.Within(5, () => Place(all[1]).Any(member => member.Identity == moved.Identity));
        _cluster.Run(30);
        Assert.Equal(["a b c"], _placements);
    }

    [Fact]
    public void A_newcomer_owns_keys_only_under_its_name()
    {
        var all = Form("a", "b");
        Start(Named("c"), all[1]);
        _cluster.Run(10);
        Assert.Equal(["a b", "a b c"], _placements);
    }

    [Fact]
    public void A_newcomer_without_a_name_is_placed_by_its_endpoint()
    {
        var all = Form("a", "b");
        Start(null, all[1]);
        _cluster.Within(1.5, () => _placements.Count == 2);
        _cluster.Run(10);
        Assert.Equal(["a b", "#3 a b"], _placements);
    }

    [Fact]
    public void Running_members_that_share_a_name_are_placed_by_their_endpoints()
    {
        var all = Form("a", "b");
        var second = Start(all[1].Options, all[0]);
        _cluster.Within(1.5, () => _placements.Count == 2);
        _cluster.Run(10);
        second.Stop();
        _cluster.Run(2);
        Assert.Equal(["a b", "#2 #3 a", "a b"], _placements);
        Assert.False(all[0].Member.Snapshot.GetMetadata(all[1].Identity).Traits!.HasNamesake);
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
        AddOwnership(slow);
        slow.Start();
        _cluster.Run(30);
        Assert.Equal(["a b", "a b c"], _placements);
    }

    [Fact]
    public void A_joiner_agrees_with_the_others_beside_a_member_whose_metadata_is_late()
    {
        var all = Form("a", "b", "c");
        var late = _cluster.Add();
        all[0].Hears(late);
        var joiner = Start(Named("d"), all[0]);

        _cluster.Within(2, () => Place(all[0]).Length == 4 && Place(joiner).Length == 4);

        Assert.Contains(joiner.Member.Snapshot.Members, member =>
            member.Identity.EndPoint.Equals(late.EndPoint)
        );
        Assert.Equal("a b c d", Describe(Place(joiner)));
        Assert.Equal(Place(all[0]), Place(joiner));
    }

    [Fact]
    public void A_member_without_an_ownership_publishes_its_metadata_and_changes_no_placement()
    {
        var all = Form("a", "b");
        var agent = _cluster.Start(null, all[0]);
        _cluster.Run(10);

        Assert.True(all[0].Member.Snapshot.HasMetadataOf(agent.Identity));
        Assert.Equal(["a b"], _placements);
    }

    [Fact]
    public void A_member_whose_tags_take_all_their_room_still_owns_keys()
    {
        var all = Form("a", "b");

        // The longest tag that is accepted.
        for (
            var length = SharedItem.MaxLength;
            Record.Exception(() => all[1].Tag(("routes", new string('x', length)))) is not null;
            length--
        ) { }

        _cluster.Within(10, () => all[0].Member.Snapshot.GetMetadata(all[1].Identity).Tags.Count == 1);
        Assert.Equal(["a b"], _placements);
    }

    private void AddOwnership(VirtualMachine machine) =>
        machine.Attach = process => _cluster.After(0, () => process.Context.CountOwnership(hasBegun: true));

    /// <summary>The members that the ownership of a member places now.</summary>
    private static ChosenMember[] Place(VirtualMachine machine)
    {
        var snapshot = machine.Member.Snapshot;
        return NamePlacement.Apply(
            new MemberChoice(MemberFilter.All) { NeedsOwnership = true }.From(snapshot),
            snapshot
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
        var all = _cluster.Form(names.Length, prepare: one =>
        {
            one.Options = one.Options with { Name = names[one.Number - 1] };
            AddOwnership(one);
        });
        _cluster.Within(2, () => Place(all[0]).Length == names.Length);
        all[0].Process.Told = _ => Record();
        Record();
        return all;

        void Record()
        {
            var placement = Describe(Place(all[0]));

            if (_placements.LastOrDefault() != placement)
            {
                _placements.Add(placement);
            }
        }
    }

    private VirtualMachine Start(SwimNodeOptions? options, VirtualMachine seed)
    {
        var machine = _cluster.Add(options, seed);
        AddOwnership(machine);
        return machine.Start();
    }
}
