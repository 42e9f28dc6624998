using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>Runs the <see cref="HubBackplane"/> for as long as the host. It outlasts the web server, because hubs send while their clients disconnect.</summary>
internal sealed class HubBackplaneService(HubBackplane backplane, HubPeers peers, SwimService member)
    : IHostedLifecycleService,
        IAsyncDisposable,
        IDisposable
{
    // It has no timer and no wait handle, so it needs no disposal.
    private readonly CancellationTokenSource _stop = new();

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        member.BeforeLeaving.Add(SendHeldBackAsync);
        member.Dependents.Add(this);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _ = backplane.RunAsync(_stop.Token);
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        backplane.AbandonStart();
        peers.AbandonOutages();
        return Task.CompletedTask;
    }

    /// <summary>A host can be disposed without being stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        await SendHeldBackAsync(CancellationToken.None).ConfigureAwait(false);
        Dispose();
    }

    public void Dispose()
    {
        backplane.AbandonStart();
        _stop.Cancel();
    }

    /// <summary>A tool may send while it starts and then stop at once. Its messages leave only when it has joined.</summary>
    private async Task SendHeldBackAsync(CancellationToken cancellationToken)
    {
        if (backplane.HasHeldBackMessages)
        {
            // The real clock limits the wait too, because a test host with a fake clock would otherwise never end.
            await backplane
                .Ready.WaitAsync(HubBackplane.MaxStartWait, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
