using System.Text.Json;
using Swim.Caching;

namespace Swim.Features.Tests;

/// <summary>The calls of dashboard pages between a service that has the built-in pages and a member whose replies the test chooses.</summary>
[Trait("Tier", "Slow")]
public sealed class PageFuzzTests : IAsyncLifetime
{
    private const string Relayed = "relayed";

    private static readonly string[] BuiltIn = ["jobs", "workers", "caches", "ownership", "messages"];

    private readonly Replier _replier = new();
    private TestHost _service = null!;
    private SwimNode _other = null!;

    private SwimNode Node => ((SwimService)_service.Cluster).Running!;

    private MemberPages Pages => _service.Cluster.GetPages();

    public async ValueTask InitializeAsync()
    {
        _service = await TestHost
            .Create(swim =>
                swim.AddClusterMemoryCache()
                    .AddOwnership()
                    .AddClusterJob<Work>(job => job.Schedule = "1d")
                    .AddKeyedWorkers<Work>((_, _) => Task.FromResult<IEnumerable<string>>(["a", "b"]))
            )
            .StartedAsync();
        _other = SwimNode.Start(
            new SwimNodeOptions
            {
                BindEndPoint = new(IPAddress.Loopback, 0),
                Config = Patient,
                Seeds = [SeedAddress.Parse($"{_service.Cluster.LocalEndPoint}")],
            }
        );
        var calls = CallsOf(_other);
        Array.ForEach([.. BuiltIn, Relayed], name => calls.Serve(name, _replier));
        await Deadline.UntilAsync(
            () =>
                CallsOf(Node).MembersWith(Relayed).Count == 1
                && BuiltIn.All(name => calls.MembersWith(name).Count == 1),
            () => "both members know the pages of the other"
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _other.DisposeAsync();
        await _service.AbandonAsync();
    }

    [Fact]
    public async Task Any_reply_for_a_relayed_page_leaves_the_list_of_pages_readable()
    {
        var valid = await Task.WhenAll(BuiltIn.Select(name => AskServiceAsync(name, PageCall.Read)));
        byte[][] troubled =
        [
            Encoding.UTF8.GetBytes(PageDocument.Failed(Relayed, "It is broken.").ToJsonString()),
        ];
        await RandomRuns.PlayAsync(1, 1, FuzzAsync);

        async Task FuzzAsync(int randomSeed)
        {
            var random = new Random(randomSeed);

            for (var round = 0; round < 100; round++)
            {
                _replier.Reply = Damage.OfAny(round % 2 == 0 ? valid : troubled, random);

                // A new MemberPages has no recent result to reuse.
                var pages = new MemberPages(Node, Node);
                var list = await pages.ListAsync(isBrief: false, Deadline.Token);
                var page = await pages.ReadAsync(Relayed, new(), mayControl: false, Deadline.Token);
                JsonElement.Parse(JsonSerializer.Serialize(list, PageJson.Default.JsonElement));
                Assert.True(
                    PageReplies.IsPage(
                        JsonElement.Parse(JsonSerializer.Serialize(page, PageJson.Default.JsonObject))
                    )
                );
            }
        }
    }

    [Fact]
    public async Task Any_report_or_call_leaves_a_page_readable()
    {
        var reports = await Task.WhenAll(BuiltIn.Select(name => AskServiceAsync(name, PageCall.Report)));
        PageCall[] calls =
        [
            new(PageCall.Report),
            new(PageCall.Read, "a"),
            new(PageCall.Act, "Work", "own-list"),
        ];
        var validCalls = Array.ConvertAll(calls, call =>
            JsonSerializer.SerializeToUtf8Bytes(call, PageJson.Default.PageCall)
        );
        await RandomRuns.PlayAsync(1, 1, FuzzAsync);

        async Task FuzzAsync(int randomSeed)
        {
            var random = new Random(randomSeed);

            foreach (var (name, report) in BuiltIn.Zip(reports))
            {
                for (var round = 0; round < 40; round++)
                {
                    _replier.Reply = Damage.OfAny([report], random);
                    Assert.True(PageReplies.IsPage(JsonElement.Parse(await ReadOwnAsync(name))));

                    var failure = await Record.ExceptionAsync(() =>
                        CallServiceAsync(name, Damage.OfAny(validCalls, random))
                    );
                    Assert.True(
                        failure is null or SwimMessageException { Error: MessageError.HandlerFailed },
                        $"{failure}"
                    );
                }

                _replier.Reply = report;
                Assert.DoesNotContain($"The page {name} cannot be read", await ReadOwnAsync(name));
            }
        }
    }

    [Theory]
    [InlineData("""{"isUsed":true,"title":"\ud800","tables":[],"troubles":[]}""")]
    [InlineData("""{"isUsed":true,"title":"Jobs","tables":[],"troubles":[null]}""")]
    [InlineData("[]")]
    public async Task A_bad_reply_is_the_trouble_of_its_own_page(string reply)
    {
        _replier.Reply = Encoding.UTF8.GetBytes(reply);

        var list = await new MemberPages(Node, Node).ListAsync(isBrief: false, Deadline.Token);

        Assert.Contains($"The page {Relayed} cannot be read", list.GetRawText());
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("same", 1)]
    [InlineData("different", 10)]
    public async Task Many_requests_for_a_relayed_page_make_few_calls(string? lookUp, int callsPerSecond)
    {
        _replier.Reply = Encoding.UTF8.GetBytes(PageDocument.Unused(Relayed).ToJsonString());
        var elapsed = Stopwatch.StartNew();

        for (var request = 0; request < 5; request++)
        {
            await Pages.ReadAsync(
                Relayed,
                new(lookUp is "different" ? $"{request}" : lookUp),
                mayControl: false,
                Deadline.Token
            );
        }

        Assert.InRange(_replier.Readings, 1, 1 + (callsPerSecond * elapsed.Elapsed.TotalSeconds));
    }

    private static PageCalls CallsOf(SwimNode node) => new(node, (NodeMessenger)node.Messenger);

    private async Task<string> ReadOwnAsync(string name)
    {
        var served = new ServedPage(Pages.Find(name)!, Node, CallsOf(Node), TimeProvider.System);
        var page = await served.ReadAsync(new(), mayControl: false, Deadline.Token);
        return JsonSerializer.Serialize(page, PageJson.Default.JsonObject);
    }

    private Task<byte[]> AskServiceAsync(string name, string verb) =>
        CallServiceAsync(
            name,
            JsonSerializer.SerializeToUtf8Bytes(new PageCall(verb), PageJson.Default.PageCall)
        );

    private async Task<byte[]> CallServiceAsync(string name, byte[] call)
    {
        var messenger = (NodeMessenger)_other.Messenger;
        var reply = await messenger.CallReservedAsync(
            Node.Identity,
            $"swim:page/{name}",
            call,
            Deadline.Generous,
            Deadline.Token
        );
        return reply.ToArray();
    }

    private sealed class Replier : IMessageHandler
    {
        private int _readings;

        public byte[] Reply { get; set; } = [.. "null"u8];

        public int Readings => _readings;

        public ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
        {
            Interlocked.Add(
                ref _readings,
                message.ReadJson(PageJson.Default.PageCall)!.Verb == PageCall.Read ? 1 : 0
            );
            message.Reply(Reply);
            return default;
        }
    }

    private sealed class Work : IClusterJob, ISwimKeyedWorker
    {
        public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken) =>
            Task.CompletedTask;
    }
}
