namespace Swim.Partitioning.Tests.Keys;

/// <summary>Several owners of one key: different members, in different zones, and the others stay when one goes.</summary>
public sealed class OwnersTests
{
    private const int Keys = 300;

    public static TheoryData<OwnershipStrategy> Strategies =>
        [OwnershipStrategy.Rendezvous, OwnershipStrategy.BoundedRing];

    [Theory]
    [MemberData(nameof(Strategies))]
    public void The_first_is_the_owner_and_all_differ(OwnershipStrategy strategy)
    {
        var map = TestMembers.Create(20).Map(new OwnershipOptions { Strategy = strategy });

        for (ulong key = 0; key < Keys; key++)
        {
            var owners = map.OwnersOf(key, 5);
            Assert.Equal(map.OwnerOf(key), owners[0]);
            Assert.Equal(5, owners.Distinct().Count());
        }

        Assert.Equal(20, map.OwnersOf(1, 100).Distinct().Count());
        Assert.Throws<ArgumentOutOfRangeException>(() => map.OwnersOf(1, 0));
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Owners_are_spread_over_zones_as_evenly_as_the_members_allow(OwnershipStrategy strategy)
    {
        // Zone a has one member, and b and c share the others.
        var members = TestMembers.Create(21, zone: number => number == 7 ? "a"
            : number % 2 == 0 ? "b"
            : "c");
        var zones = members.ToDictionary(member => member.Identity, member => member.Zone);
        var map = members.Map(new OwnershipOptions { Strategy = strategy });

        for (ulong key = 0; key < Keys; key++)
        {
            var perZone = map.OwnersOf(key, 5).CountBy(owner => zones[owner]).ToDictionary();
            Assert.Equal(1, perZone["a"]);
            Assert.Equal(2, perZone["b"]);
            Assert.Equal(2, perZone["c"]);
            Assert.Equal(3, map.OwnersOf(key, 3).Select(owner => zones[owner]).Distinct().Count());
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void When_one_goes_the_others_stay_and_the_second_becomes_the_owner()
    {
        var members = TestMembers.Create(8);
        var map = members.Map();

        for (ulong key = 0; key < 10; key++)
        {
            var owners = map.OwnersOf(key, 3);
            var after = members.Where(member => member.Identity != owners[0]).Map().OwnersOf(key, 3);
            Assert.Equal(owners.Skip(1), after.Take(2));
        }
    }
}
