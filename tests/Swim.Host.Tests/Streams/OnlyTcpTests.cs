using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Swim.Host.Tests.Streams;

/// <summary>R16.8: members behind relays that pass on TCP and no datagram.</summary>
public sealed class OnlyTcpTests : IAsyncDisposable
{
    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    private readonly TestCluster _cluster = new();
    private readonly Dictionary<IPEndPoint, (Relay Datagrams, StreamRelay Streams)> _places = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_joins_the_first_time_that_it_asks_and_before_any_probe(bool isEncrypted)
    {
        var options = Options(isEncrypted) with
        {
            Config = SwimConfig.Lan() with { ProbePeriod = Never },
            JoinRetryMin = Never,
            JoinRetryMax = Never,
        };
        var seed = await StartAsync(options);
        var second = await StartAsync(options, seed);
        await WholeAsync(seed, second);

        var watch = Stopwatch.StartNew();
        var third = await StartAsync(options, seed);
        await third.SeesAsync(seed, second);
        TestContext.Current.TestOutputHelper?.WriteLine($"joined in {watch.ElapsedMilliseconds} ms");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Members_know_all_and_answer_probes_and_one_that_restarts_is_back(bool isEncrypted)
    {
        var options = Options(isEncrypted);
        var seed = await StartAsync(options);
        var second = await StartAsync(options, seed);
        await using var events = second.WatchAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token);
        await events.ResynchronizedAsync();
        var third = await StartAsync(options, seed);

        // It takes several probes in a row that were answered, and not by datagram.
        await events.UntilAsync(SwimEventKind.LinkImpaired);
        await WholeAsync(seed, second, third);

        third.IsCutOff = true;
        await third.DisposeAsync();
        await WholeAsync(seed, second, StartAt(third.Identity.EndPoint, options, seed));
    }

    /// <summary>The first member has no seeds, and the others do not ask for it again.</summary>
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public async Task A_member_that_was_declared_down_comes_back(bool isEncrypted, int index)
    {
        var options = Options(isEncrypted) with { SeedRefreshPeriod = null };
        var seed = await StartAsync(options);
        SwimNode[] nodes = [seed, await StartAsync(options, seed), await StartAsync(options, seed)];
        await WholeAsync(nodes);

        nodes[index].IsCutOff = true;
        await WholeAsync([.. nodes.Where(node => node != nodes[index])]);
        await nodes[index].SeesAsync();
        nodes[index].IsCutOff = false;
        await WholeAsync(nodes);
    }

    [Fact]
    public async Task A_seed_that_starts_late_is_joined_and_no_warning_blames_tcp()
    {
        var place = await PlaceAsync();
        await _places[place].Streams.DisposeAsync();
        var node = await StartAsync(Options(false) with { Seeds = [SeedAddress.Parse($"{place}")] });
        await node.HintAsync(SwimHintKind.NoAnswer);

        _places[place] = _places[place] with { Streams = new StreamRelay(place) };
        await WholeAsync(node, StartAt(place, Options(false)));
        Assert.DoesNotContain(_cluster.Log.Entries(), BlamesTcp);
    }

    [Fact]
    public async Task Probes_try_a_member_again_that_could_not_be_connected_to()
    {
        // The second member never probes, so only a probe of the first can end the suspicion.
        var seed = await StartAsync(TestCluster.SlowToSuspect);
        var place = await PlaceAsync();
        await _places[place].Streams.DisposeAsync();
        var quiet = SwimConfig.Lan() with { ProbePeriod = Never, PeriodicAnnounce = null };
        var node = StartAt(place, TestCluster.Options with { Config = quiet }, seed);
        await Deadline.UntilAsync(() => _cluster.Log.Entries().Any(BlamesTcp), () => "a connection fails");
        await seed.UntilAsync("it suspects", known => known.Members[0].Status == MemberStatus.Suspect);

        _places[place] = _places[place] with { Streams = new StreamRelay(place) };
        _places[place].Streams.PassOnTo(node.LocalEndPoint);
        await seed.UntilAsync("it is refuted", known => known.Members[0].Status == MemberStatus.Alive);
        Assert.Single(_cluster.Log.Entries(), BlamesTcp);
    }

    /// <summary>Relays pass on datagrams here, and keep from the member what the seed says of its address.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stream_lets_no_member_in_whose_datagrams_arrive_and_name_a_wrong_address(
        bool isEncrypted
    )
    {
        using var elsewhere = new RawPeer();
        var options = Options(isEncrypted);
        var place = await PlaceAsync();
        var seed = StartAt(place, options);
        await using var oneWay = new Relay { LossFrom = source => source.Equals(place) ? 0 : 1 };
        oneWay.PassOnTo(seed.LocalEndPoint);
        _places[place].Datagrams.PassOnTo(oneWay.EndPoint);
        var lost = _cluster.Start(options with { AdvertiseEndPoint = elsewhere.EndPoint }, seed);

        await lost.HintAsync(SwimHintKind.NoAnswer);
        Assert.Empty(lost.Snapshot.MembershipState);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();

        foreach (var (datagrams, streams) in _places.Values)
        {
            await datagrams.DisposeAsync();
            await streams.DisposeAsync();
        }
    }

    private static bool BlamesTcp(LogEntry entry) =>
        entry.Level == LogLevel.Warning && entry.Message.Contains("cannot be reached over TCP");

    // Suspicions that no member confirms are short, as no gossip gets through.
    private static SwimNodeOptions Options(bool isEncrypted) =>
        TestCluster.Options with
        {
            Config = RelayedCluster.Options.Config with { MaxSuspicionFactor = 1, MaxLocalHealth = 1 },
            Keys = isEncrypted ? [SwimKey.Create()] : [],
        };

    private static async Task WholeAsync(params SwimNode[] nodes)
    {
        foreach (var node in nodes)
        {
            await node.SeesAsync(nodes.Where(other => other != node));
        }
    }

    private async Task<SwimNode> StartAsync(SwimNodeOptions options, params SwimNode[] seeds) =>
        StartAt(await PlaceAsync(), options, seeds);

    private SwimNode StartAt(IPEndPoint place, SwimNodeOptions options, params SwimNode[] seeds)
    {
        var node = _cluster.Start(options with { AdvertiseEndPoint = place }, seeds);
        _places[place].Streams.PassOnTo(node.LocalEndPoint);
        return node;
    }

    private async Task<IPEndPoint> PlaceAsync()
    {
        while (true)
        {
            var datagrams = new Relay();

            try
            {
                _places.Add(datagrams.EndPoint, (datagrams, new StreamRelay(datagrams.EndPoint)));
                return datagrams.EndPoint;
            }
            catch (SocketException exception)
                when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                await datagrams.DisposeAsync();
            }
        }
    }
}
