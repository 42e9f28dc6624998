using System.Text.Json;
using System.Text.Json.Serialization;
using Swim.Foca;

namespace Swim.Host.Tests;

/// <summary>Values are written and read with reflection and with generated code, and stored JSON stays readable.</summary>
public sealed partial class JsonTests : NodeTests
{
    private static readonly NodeIdentity One = new(IPEndPoint.Parse("10.0.0.1:7946"), 5);
    private static readonly NodeIdentity Two = new(IPEndPoint.Parse("[fd00::2]:7946"), ulong.MaxValue);
    private static readonly SwimHint Hint = new(
        SwimHintKind.NoSeeds,
        DateTimeOffset.UnixEpoch,
        One,
        Two.EndPoint,
        "Alone."
    );

    private static readonly Dictionary<string, JsonSerializerOptions> Serializers = new()
    {
        ["default"] = JsonSerializerOptions.Default,
        ["web"] = JsonSerializerOptions.Web,
        ["generated"] = Generated.Default.Options,
        ["own endpoints"] = new() { Converters = { new Marked<IPEndPoint>(IPEndPoint.Parse) } },
    };

    public static TheoryData<string> Kinds => [.. Serializers.Keys];

    [Theory, MemberData(nameof(Kinds))]
    public void Identities_and_records_are_read_back(string kind)
    {
        MemberRecord<NodeIdentity>[] records =
        [
            new(One, 3, MemberStatus.Suspect, new(Two)),
            new(Two, ushort.MaxValue, MemberStatus.Down, null!),
            default,
        ];
        Dictionary<NodeIdentity, FocaIdentity> byNode = new()
        {
            [Two] = new(Two.EndPoint, 7),
            [One] = default,
        };
        Dictionary<FocaIdentity, FocaIPv4Identity> byFoca = new()
        {
            [new(Two.EndPoint, 7)] = new(One.EndPoint, 9),
        };
        Dictionary<FocaIPv4Identity, SeedAddress> seeds = new()
        {
            [new(One.EndPoint, 1)] = SeedAddress.Parse("[fd00::1]:7000"),
            [new(One.EndPoint, 2)] = SeedAddress.Parse("_swim._udp.example.org"),
        };

        Assert.Equal(records, Copy(records, kind));
        Assert.Equal(byNode, Copy(byNode, kind));
        Assert.Equal(byFoca, Copy(byFoca, kind));
        Assert.Equal(seeds, Copy(seeds, kind));
        Assert.Equal(Hint, Copy(Hint, kind));
        Assert.Equal(SwimConfig.Lan(), Copy(SwimConfig.Lan(), kind));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"Host":"example.org","Port":-1}""")]
    public void A_bad_seed_is_refused_as_bad_JSON(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<SeedAddress>(json));

    [Fact]
    public async Task What_a_running_member_returns_is_written()
    {
        var options = TestCluster.Options with
        {
            Name = "web",
            Tags = new Dictionary<string, string> { ["Zone"] = "a" },
            AllowedNetworks = [IPNetwork.Parse("127.0.0.0/8")],
            QueryHandlers = new Dictionary<string, QueryHandler> { ["load"] = (_, _) => default },
        };
        var node = Cluster.Start(options);
        node.Messenger.AddCapability("orders");
        await node.SetStateAsync("colour", "red", Deadline.Token);
        await using var watch = node.WatchAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token);
        await watch.MoveNextAsync();
        Cluster.Start(node);

        while (await watch.MoveNextAsync() && watch.Current.Event?.Kind != SwimEventKind.MemberUp) { }

        var metadata = node.Snapshot.GetMetadata(node.Identity);
        var why = SwimExplanation.Of(node.Members[0].Identity.EndPoint, node.Evidence);
        var message = new SwimMessage(SwimMessageKind.Message, "orders", One, "1"u8.ToArray());
        var all = new Returned(
            watch.Current,
            node.Members,
            node.Statistics,
            why,
            message,
            options,
            new() { ConfigureNode = same => same }
        );

        foreach (var (kind, serializer) in Serializers)
        {
            var json = JsonSerializer.Serialize(all, serializer);
            Assert.All(["\"colour\"", "\"127.0.0.0/8\""], part => Assert.Contains(part, json));
            Assert.Contains("\"orders\"", JsonSerializer.Serialize(metadata, serializer));
        }
    }

    [Fact]
    public void Identities_and_endpoints_are_strings() =>
        Assert.Contains(
            """
            "Observer":"10.0.0.1:7946#5","Member":"[fd00::2]:7946",
            """,
            JsonSerializer.Serialize(Hint)
        );

    [Theory, InlineData(false), InlineData(true)]
    public void The_converters_of_a_program_write_the_addresses_and_an_identity_stays_a_string(
        bool isGenerated
    )
    {
        var (endPoints, addresses) = (
            new Marked<IPEndPoint>(IPEndPoint.Parse),
            new Marked<IPAddress>(IPAddress.Parse)
        );

        Assert.Equal("\"10.0.0.1:7946#5\"", Write(One, endPoints));
        Assert.Equal("\"10.0.0.1:7946#5\"", Write(One, addresses));
        Assert.Equal(
            """{"endPoint":"!10.0.0.1:7946","bump":7}""",
            Write(new FocaIdentity(One.EndPoint, 7), endPoints)
        );
        Assert.Equal("\"!10.0.0.1:7946#5\"", Write(One, new Marked<NodeIdentity>(_ => One)));
        Assert.Contains(
            """
            "observer":"10.0.0.1:7946#5","member":"![fd00::2]:7946",
            """,
            Write(Hint, endPoints)
        );
        Assert.Equal("\"10.0.0.1:7946#5\"", Write(One, new NodeIdentityJsonConverter()));
        Assert.Equal("""{"host":"example.org","port":7946}""", Write(SeedAddress.Parse("example.org")));
        Assert.Equal(
            """{"name":null,"tags":{},"isDraining":false,"instanceId":"00000000-0000-0000-0000-000000000000","capabilities":[]}""",
            Write(MemberMetadata.None)
        );

        string Write<T>(T value, params JsonConverter[] converters)
        {
            var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
            {
                TypeInfoResolver = isGenerated ? Generated.Default : null,
            };
            Array.ForEach(converters, options.Converters.Add);
            return JsonSerializer.Serialize(value, options);
        }
    }

    [Theory]
    [InlineData(typeof(NodeIdentity), "\"10.0.0.1:7946\"")]
    [InlineData(typeof(NodeIdentity), "null")]
    [InlineData(typeof(NodeIdentity), """{"Port":70000,"Generation":1,"AddressBits":"x"}""")]
    [InlineData(typeof(PageMember), """{"EndPoint":"nowhere"}""")]
    [InlineData(typeof(FocaIdentity), "{}")]
    [InlineData(typeof(FocaIPv4Identity), """{"EndPoint":"[fd00::1]:1","Bump":1}""")]
    [InlineData(typeof(FocaIPv4Identity), """{"EndPoint":"10.0.0.1:1","Bump":65536}""")]
    [InlineData(typeof(Dictionary<FocaIdentity, int>), """{"10.0.0.1:1":1}""")]
    public void A_wrong_identity_or_endpoint_is_an_error_of_JSON(Type type, string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize(json, type));

    [Theory]
    [InlineData("\"!10.0.0.1:7946\"")]
    [InlineData("""{"addressFamily":2,"address":"!10.0.0.1","port":7946}""")]
    public void An_identity_that_was_stored_as_an_object_is_read(string endPoint)
    {
        var json =
            $$"""{"generation":5,"isIPv4":true,"endPoint":{{endPoint}},"port":7946,"addressBits":281470849515521}""";
        var strict = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            TypeInfoResolver = Generated.Default,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            Converters = { new Marked<IPAddress>(IPAddress.Parse) },
        };

        Assert.Equal(One, JsonSerializer.Deserialize<NodeIdentity>(json, JsonSerializerOptions.Web));
        Assert.Equal(One, JsonSerializer.Deserialize<NodeIdentity>(json, strict));
    }

    [Theory, MemberData(nameof(Kinds))]
    public void Callbacks_are_left_out_and_stored_ones_are_skipped(string kind)
    {
        const string Json = """{"BindEndPoint":"!127.0.0.1:1","QueryHandlers":{"load":null}}""";
        var json = kind == "own endpoints" ? Json : Json.Replace("!", "");
        var options = new SwimOptions { ConfigureNode = same => same };

        Assert.Empty(JsonSerializer.Deserialize<SwimNodeOptions>(json, Serializers[kind])!.QueryHandlers);
        Assert.DoesNotContain("onfigureNode", JsonSerializer.Serialize(options, Serializers[kind]));
    }

    private static T Copy<T>(T value, string kind) =>
        JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value, Serializers[kind]), Serializers[kind])!;

    private sealed record Returned(
        WatchedEvent Event,
        IReadOnlyList<MemberRecord<NodeIdentity>> Members,
        SwimNodeStatistics Statistics,
        SwimExplanation Explanation,
        SwimMessage Message,
        SwimNodeOptions NodeOptions,
        SwimOptions Options
    );

    /// <summary>A program's own converter, whose text has a mark by which a test knows it.</summary>
    private sealed class Marked<T>(Func<string, T> parse) : JsonConverter<T>
    {
        public override T Read(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => parse(reader.GetString()![1..]);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"!{value}");
    }

    [JsonSerializable(typeof(MemberRecord<NodeIdentity>[]))]
    [JsonSerializable(typeof(Dictionary<NodeIdentity, FocaIdentity>))]
    [JsonSerializable(typeof(Dictionary<FocaIdentity, FocaIPv4Identity>))]
    [JsonSerializable(typeof(Dictionary<FocaIPv4Identity, SeedAddress>))]
    [JsonSerializable(typeof(MemberMetadata))]
    [JsonSerializable(typeof(Returned))]
    private sealed partial class Generated : JsonSerializerContext;
}
