using Swim.ServiceDiscovery;

namespace Swim.Features.Tests.Simulated;

/// <summary>Ownership and discovery follow the members and their tags.</summary>
public sealed class FollowerTests
{
    private readonly VirtualCluster _cluster = new();
    private static readonly (string, string) Shop = ("service.shop", "http://10.0.1.1:80");

    [Fact]
    public void Members_own_keys_by_their_weights_and_none_that_left()
    {
        var all = _cluster.Form(4);
        string[] weights = ["100", "0", "101", "2"];
        var choice = new MemberChoice(MemberFilter.All, "weight");
        Array.ForEach(all, one => one.Tag(("weight", weights[one.Number - 1])));
        _cluster.Run(2);
        all[3].Leave();
        _cluster.Run(2);
        Assert.All(all, one =>
            Assert.Equal(
                [new(all[0].Identity, 100, ""), new(all[2].Identity, 1, "")],
                choice.From(one.Member.Snapshot)
            )
        );
        var maker = new MapMaker(new());
        var map = Next(OwnershipMap.Empty)!;
        Assert.Null(Next(map));
        all[0].Tag(("weight", "4"));
        var next = Next(map)!;
        Assert.Equal(map.Epoch + 1, next.Epoch);
        Assert.NotEqual(map.Fingerprint, next.Fingerprint);

        OwnershipMap? Next(OwnershipMap last) =>
            maker.Next(last, choice.From(all[0].Member.Snapshot), all[0].Identity);
    }

    [Fact]
    public void A_member_is_called_until_it_drains_leaves_or_is_down_also_by_a_reader_that_missed_that()
    {
        List<ServiceTable> tables = [];
        var all = _cluster.Form(5, prepare: machine =>
            machine.Attach = process => tables.Add(VirtualDiscovery.Attach(process))
        );
        Array.ForEach(all, one => one.Tag(Shop));
        _cluster.Run(2);
        var (table, late) = (tables[0], new ServiceTable());
        var follower = new ServiceFollower(late, new TestLog());
        follower.Take(new(null, all[0].Member.Snapshot));
        var (members, changed) = table.Find("shop");
        Assert.Equal(5, members.Count);
        all[1].Tag(Shop, ("other", "tag"));
        _cluster.Run(2);
        Assert.False(changed.HasChanged);
        all[1].Tag(Shop, ("draining", "true"));
        all[2].Stop();
        all[3].IsUnplugged = true;
        all[3].Crash();
        _cluster.Within(6, () => table.Find("shop").Members.Count(one => one.IsSuspected) == 1);
        _cluster.Run(30);
        all[0].Leave();
        follower.Take(new(null, all[0].Member.Snapshot));
        Assert.True(changed.HasChanged);
        Assert.Equal([all[4].EndPoint], table.Members);
        Assert.Equal(table.Members, late.Members);
    }

    [Fact]
    public void An_address_that_cannot_be_called_is_named_once_however_often_other_tags_change()
    {
        var all = _cluster.Form(2, prepare: machine =>
            machine.Attach = process => VirtualDiscovery.Attach(process)
        );

        foreach (var load in "12345")
        {
            all[1].Tag(("service.shop", "http://localhost:5000"), ("load", $"{load}"));
            _cluster.Run(3);
        }

        Assert.Single(all[0].Process.Log.Entries(), entry => entry.Message.Contains("cannot be called"));
    }

    [Theory]
    [InlineData("a b", PlacementKey.Name, true)]
    [InlineData("a a", PlacementKey.Name, false)]
    [InlineData("a b", PlacementKey.EndPoint, false)]
    [Trait("Tier", "Slow")]
    public void Keys_follow_a_name_of_its_own_to_a_new_address(string names, PlacementKey by, bool stay)
    {
        var all = _cluster.Form(2, prepare: one =>
            one.Options = one.Options with { Name = names.Split(' ')[one.Number - 1] }
        );
        var before = Owners();
        all[1].Stop();
        _cluster.Start(all[1].Options);
        _cluster.Run(3);
        Assert.Equal(stay, before.SequenceEqual(Owners()));

        ChosenMember[] Placed()
        {
            var snapshot = all[0].Member.Snapshot;
            var chosen = new MemberChoice(MemberFilter.All).From(snapshot);
            return by == PlacementKey.Name ? NamePlacement.Apply(chosen, snapshot) : chosen;
        }

        ushort[] Owners() =>
            new MapMaker(new()).Next(OwnershipMap.Empty, Placed(), default)!.Placement.Owners;
    }

    [Fact]
    public void Keys_have_moved_when_their_last_owner_goes()
    {
        var (maker, self) = (new MapMaker(new()), _cluster.Start().Identity);
        var before = maker.Next(OwnershipMap.Empty, [new(self, 1, "")], self)!;
        Assert.True(new OwnershipChange(before, maker.Next(before, [], self)!).HasMoved("key"));
    }
}
