using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>Lets requests wait for another attempt, and answers those that may wait no longer.</summary>
internal sealed class RetryWaits(
    IServiceProvider services,
    ForwardingTelemetry telemetry,
    TimeProvider clock,
    IOptions<OwnerForwardingOptions> options
)
{
    private const int MaxWaitingRequests = 10_000;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    private readonly ITestHost? _testHost = services
        .GetMemberContext(ForwardingCluster.Of(services).Name)
        .TestHost;
    private int _waiting;

    /// <summary>Notes the time of a request's first attempt.</summary>
    public long Begin(RetryState retries) => retries.StartedAt ??= clock.GetTimestamp();

    /// <summary>Waits for a backoff, or until the owners change. Returns false if the request has been answered with 503 instead.</summary>
    /// <param name="retries">How long and how often the request has waited so far.</param>
    /// <param name="obstacle">Why the request's last attempt has failed.</param>
    /// <param name="map">The owners at that attempt; null if they do not matter.</param>
    public async Task<bool> TryWaitAsync(
        HttpContext context,
        RetryState retries,
        Obstacle obstacle,
        OwnershipMap? map
    )
    {
        var remaining = options.Value.RetryTimeout - clock.GetElapsedTime(Begin(retries));

        if (remaining <= TimeSpan.Zero || _waiting >= MaxWaitingRequests)
        {
            await GiveUpAsync(context, retries, obstacle).ConfigureAwait(false);
            return false;
        }

        telemetry.Retrying(context, obstacle);
        TimeSpan[] bounds =
        [
            FirstBackoff * Math.Pow(2, Math.Min(retries.Backoffs++, 10)),
            MaxBackoff,
            remaining,
        ];
        var waiting = WaitForChangeAsync(map, bounds.Min(), context.RequestAborted);
        _testHost?.NoteWait(waiting, "a request that is to be forwarded", isBrief: true);
        await waiting.ConfigureAwait(false);
        return true;
    }

    public Task GiveUpAsync(HttpContext context, RetryState retries, Obstacle obstacle)
    {
        telemetry.GaveUp(context, obstacle, clock.GetElapsedTime(Begin(retries)));
        return OwnAnswer.Unavailable.WriteAsync(context);
    }

    private async Task WaitForChangeAsync(OwnershipMap? map, TimeSpan backoff, CancellationToken aborted)
    {
        using var timeout = new CancellationTokenSource(backoff, clock);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, aborted);
        Interlocked.Increment(ref _waiting);

        try
        {
            var hasChanged =
                map is not null
                && await ForwardingCluster
                    .Get<IOwnership>(services)
                    .WatchAsync(ending.Token)
                    .AnyAsync(change => change.After != map, ending.Token)
                    .ConfigureAwait(false);

            if (!hasChanged)
            {
                await Task.Delay(Timeout.Infinite, ending.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!aborted.IsCancellationRequested)
        {
            // The backoff is over.
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
