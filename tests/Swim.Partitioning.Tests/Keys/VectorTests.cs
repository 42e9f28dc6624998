using System.Globalization;
using System.IO.Hashing;
using System.Net;
using System.Text.Json;

namespace Swim.Partitioning.Tests.Keys;

/// <summary>Owners are those of <c>spec/vectors/ownership.json</c>, which another implementation made.</summary>
public sealed class VectorTests
{
    private static readonly JsonElement Vectors = JsonDocument
        .Parse(RepositoryFiles.Read("spec", "vectors", "ownership.json"))
        .RootElement;

    [Fact]
    public void Keys_have_the_hashes_of_the_vectors()
    {
        var keys = All("keys");
        Assert.Equal(8, keys.Count);
        Assert.All(keys, vector =>
        {
            Assert.Equal(Hex(vector, "hash"), KeyOf(vector).Value);
            Assert.Equal(vector.GetProperty("slot").GetInt32(), Slots.Of(KeyOf(vector).Value));
        });
    }

    [Fact]
    public void Members_draw_the_numbers_of_the_vectors() => Assert.All(All("members"), vector =>
        {
            var member = Member(vector, 1, "");
            Assert.Equal(Text(vector, "id"), Convert.ToHexStringLower(member.Id));
            var seed = PlacedMember.Create(member.Id, 1, "").Seed;
            Assert.Equal(Hex(vector, "seed"), seed);
            Assert.Equal(
                vector.GetProperty("draws").EnumerateArray().Select(draw => draw.GetString()),
                new[] { 0, 1, Slots.Count - 1 }.Select(number =>
                    Draws.At(seed, Draws.OffsetOf(number)).ToString("x16", CultureInfo.InvariantCulture)
                )
            );
        });

    [Fact]
    public void Draws_have_the_costs_of_the_vectors() =>
        Assert.All(All("costs"), vector =>
            Assert.Equal(Hex(vector, "cost"), Logarithm.DoublingsLeft(Hex(vector, "draw")))
        );

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Tier", "Slow")]
    public void Members_own_what_the_vectors_say(int number)
    {
        var vector = All("maps")[number];
        ChosenMember[] members =
        [
            .. vector
                .GetProperty("members")
                .EnumerateArray()
                .Select(member =>
                    Member(member, member.GetProperty("weight").GetInt32(), Text(member, "zone"))
                ),
        ];
        var map = members.Map(Options(vector));
        Assert.Equal(Hex(vector, "fingerprint"), map.Fingerprint);

        var owners = map.Placement.Owners;
        Assert.Equal(
            vector.GetProperty("slots").EnumerateArray().Select(count => count.GetInt32()),
            members.Select((_, member) => owners.Count(owner => owner == member))
        );
        Assert.Equal(
            Hex(vector, "allOwners"),
            XxHash3.HashToUInt64(Array.ConvertAll(owners, owner => (byte)owner))
        );

        foreach (var (key, expected) in All("keys").Zip(vector.GetProperty("owners").EnumerateArray()))
        {
            var identities = expected.EnumerateArray().Select(owner => members[owner.GetInt32()].Identity);
            Assert.Equal(identities, map.OwnersOf(KeyOf(key), 4));
        }
    }

    private static OwnershipOptions Options(JsonElement vector)
    {
        var options = new OwnershipOptions
        {
            Strategy = Enum.Parse<OwnershipStrategy>(Text(vector, "strategy")),
        };

        if (options.Strategy == OwnershipStrategy.BoundedRing)
        {
            options.LoadBound = vector.GetProperty("loadPercent").GetInt32() / 100m;
        }

        return options;
    }

    private static KeyHash KeyOf(JsonElement vector) =>
        Text(vector, "kind") switch
        {
            "string" => Text(vector, "key"),
            "number" => ulong.Parse(Text(vector, "key"), CultureInfo.InvariantCulture),
            "guid" => Guid.Parse(Text(vector, "key")),
            var kind => throw new InvalidDataException(kind),
        };

    private static ChosenMember Member(JsonElement vector, int weight, string zone) =>
        new(new NodeIdentity(IPEndPoint.Parse(Text(vector, "endpoint")), 1), weight, zone);

    private static List<JsonElement> All(string name) => [.. Vectors.GetProperty(name).EnumerateArray()];

    private static string Text(JsonElement vector, string name) => vector.GetProperty(name).GetString()!;

    private static ulong Hex(JsonElement vector, string name) =>
        ulong.Parse(Text(vector, name), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
