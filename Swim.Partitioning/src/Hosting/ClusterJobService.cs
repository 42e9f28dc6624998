using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Runs a job while the host does. It ends before the member leaves, so that the next member begins after it.
/// </summary>
internal sealed class ClusterJobService(ISwimCluster cluster, JobRunner runner)
    : IHostedLifecycleService,
        IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _running = runner.RunAsync(cluster, _stop.Token);
        (cluster as SwimService)?.BeforeLeaving.Add(() => DisposeAsync().AsTask());
        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
