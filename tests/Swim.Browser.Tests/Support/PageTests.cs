namespace Swim.Browser.Tests.Support;

/// <summary>Tests in a real browser. Each fails if one of its pages complains.</summary>
[Collection(nameof(Alone))]
public abstract class PageTests(Chromium browser) : IClassFixture<Chromium>, IAsyncDisposable
{
    private readonly int _earlierFaults = browser.Faults.Count;
    private DashboardServer? _server;

    protected Chromium Browser { get; } = browser;

    private protected FakeCluster Cluster { get; } = new();

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        var faults = Browser.Faults.Skip(_earlierFaults);
        await Browser.ClosePagesAsync();
        await (_server?.DisposeAsync() ?? default);
        Assert.Empty(faults);
    }

    /// <summary>Serves the dashboard of a member, and opens it.</summary>
    protected async Task<IPage> OpenAsync(ISwimCluster cluster, SwimDashboardOptions? options = null)
    {
        _server = await DashboardServer.StartAsync(cluster, options);
        return await Browser.OpenAsync($"{_server.Page}");
    }
}
