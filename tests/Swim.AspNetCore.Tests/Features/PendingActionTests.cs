using Microsoft.Extensions.Time.Testing;

namespace Swim.AspNetCore.Tests;

/// <summary>Actions of pages whose caller polls for the result.</summary>
[Trait("Tier", "Slow")]
public sealed class PendingActionTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private readonly SlowPage _page = new();
    private DashboardServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        var cluster = new FakeCluster();
        cluster.GetPages().Add(_page);
        _server = await DashboardServer.StartAsync(cluster, new() { AllowControl = true }, clock: _clock);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task An_action_lasts_while_its_caller_polls_and_is_cancelled_afterwards()
    {
        var path = await StartAsync();

        for (var count = 0; count < 3; count++)
        {
            _clock.Advance(PageActions.KeptFor * 0.9);
            Assert.Equal(HttpStatusCode.Accepted, (await _server.PostAsync(path)).StatusCode);
        }

        _clock.Advance(PageActions.KeptFor);
        Assert.True(_page.Token.IsCancellationRequested);
        (await _server.PostAsync(path)).AssertError(HttpStatusCode.NotFound, "no such action");
    }

    [Fact]
    public async Task A_late_refusal_reaches_only_a_caller_who_may_control()
    {
        var path = await StartAsync();
        _page.Result.SetException(new InvalidOperationException("There is no quorum."));

        Assert.Equal(HttpStatusCode.Forbidden, (await _server.SendAsync(HttpMethod.Post, path)).StatusCode);
        Reply reply;

        do
        {
            reply = await _server.PostAsync(path);
        } while (reply.StatusCode == HttpStatusCode.Accepted);

        reply.AssertError(HttpStatusCode.Conflict, "no quorum");
    }

    private async Task<string> StartAsync()
    {
        var reply = await _server.SendAsync(
            HttpMethod.Post,
            "pages/slow/run",
            null,
            ("X-Swim-Control", "1"),
            ("Prefer", "respond-async")
        );
        Assert.Equal(HttpStatusCode.Accepted, reply.StatusCode);
        return $"actions/{JsonElement.Parse(reply.Body).Text("id")}";
    }

    private sealed class SlowPage : IDashboardPage
    {
        public TaskCompletionSource<PageActionResult> Result { get; } = new();

        public CancellationToken Token { get; private set; }

        public string Name => "slow";

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken) =>
            default;

        public Task<PageActionResult> ActAsync(
            string action,
            string argument,
            CancellationToken cancellationToken
        )
        {
            Token = cancellationToken;
            return Result.Task;
        }
    }
}
