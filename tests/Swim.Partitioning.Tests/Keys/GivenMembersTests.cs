namespace Swim.Partitioning.Tests.Keys;

/// <summary>An application can build a map from members of its choice.</summary>
public sealed class GivenMembersTests
{
    private static readonly OwnershipMember First = new(TestMembers.Identity(0));
    private static readonly OwnershipMember Second = new(TestMembers.Identity(1));

    [Theory]
    [InlineData(OwnershipStrategy.Rendezvous, PlacementKey.Name)]
    [InlineData(OwnershipStrategy.BoundedRing, PlacementKey.EndPoint)]
    [Trait("Tier", "Slow")]
    public async Task A_map_of_given_members_is_that_of_their_cluster(
        OwnershipStrategy strategy,
        PlacementKey placeBy
    )
    {
        var options = new OwnershipOptions
        {
            Strategy = strategy,
            PlaceBy = placeBy,
            WeightTag = "weight",
            ZoneTag = "zone",
        };
        await using var one = Start("one", "2", "east");
        await using var two = Start("two", "1", "west", SeedAddress.Parse($"{one.LocalEndPoint}"));
        await using var ofOne = ClusterOwnership.Start(one, options);
        await using var ofTwo = ClusterOwnership.Start(two, options);
        var live = await ofOne.UntilAsync("two members", map => map.Members.Count == 2);

        OwnershipMember[] members =
        [
            new(one.Identity)
            {
                Name = "one",
                Weight = 2,
                Zone = "east",
            },
            new(two.Identity) { Name = "two", Zone = "west" },
            new(TestMembers.Identity(0)) { Weight = 0 },
        ];
        var given = OwnershipMap.Create(
            members.OrderByDescending(member => member.Identity.Port),
            options,
            one.Identity
        );

        Assert.Equal(live.Fingerprint, given.Fingerprint);
        Assert.Equal(live.MemberDetails, given.MemberDetails);
        Assert.Equal(live.Fingerprint, OwnershipMap.Create(live.MemberDetails, options).Fingerprint);

        for (ulong key = 0; key < 200; key++)
        {
            Assert.Equal(live.OwnersOf(key, 2), given.OwnersOf(key, 2));
            Assert.Equal(live.IsMine(key), given.IsMine(key));
        }

        static SwimNode Start(string name, string weight, string zone, params SeedAddress[] seeds) =>
            SwimNode.Start(
                new()
                {
                    BindEndPoint = new(System.Net.IPAddress.Loopback, 0),
                    Config = Nodes.Patient,
                    Seeds = [.. seeds],
                    Name = name,
                    Tags = new Dictionary<string, string> { ["weight"] = weight, ["zone"] = zone },
                }
            );
    }

    [Fact]
    public void A_map_without_a_local_member_or_without_members_claims_no_key()
    {
        Assert.False(OwnershipMap.Create([First]).IsMine("any"));
        Assert.Null(OwnershipMap.Create([]).OwnerOf("any"));
        Assert.Empty(OwnershipMap.Create([]).OwnersOf("any", 3));
    }

    [Fact]
    public void Members_that_cannot_be_in_one_map_are_refused()
    {
        AssertRefused("A member is null", [First, null!]);
        AssertRefused(
            "Weight of 10.0.0.1:7946 must be from 0 to 100, but is 101",
            [First with { Weight = 101 }]
        );
        AssertRefused("but is -1", [First with { Weight = -1 }]);
        AssertRefused("has the default identity", [First with { Identity = default }]);
        AssertRefused("Use null for a member without a name", [First with { Name = "" }]);
        AssertRefused("Zone of 10.0.0.1:7946 is null", [First with { Zone = null! }]);
        AssertRefused("the endpoint 10.0.0.1:7946", [First, new(TestMembers.Identity(0, generation: 2))]);
        AssertRefused("the name 'web'", [First with { Name = "web" }, Second with { Name = "web" }]);
        AssertRefused("at most 65535 members", [.. Enumerable.Repeat(First, 65_536)]);
        Assert.Contains(
            "LoadBound",
            Assert
                .ThrowsAny<ArgumentException>(() => OwnershipMap.Create([], new() { LoadBound = 0 }))
                .Message
        );

        static void AssertRefused(string expected, OwnershipMember[] members) =>
            Assert.Contains(
                expected,
                Assert.Throws<ArgumentException>(nameof(members), () => OwnershipMap.Create(members)).Message
            );
    }
}
