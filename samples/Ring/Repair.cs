using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Host;
using Swim.Partitioning;

namespace Ring;

/// <summary>Brings this member's copies to their owners: after a write, after a change of the map, and during shutdown.</summary>
internal sealed class Repair(
    LocalCopies copies,
    Store store,
    IOwnership ownership,
    ISwimCluster cluster,
    ILogger<Repair> log
) : BackgroundService
{
    public const string WeightTag = "weight";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Store.RetryPeriod);

        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await CopyPendingAsync(ownership.Current, stoppingToken);
            }
            catch (Exception error)
            {
                stoppingToken.ThrowIfCancellationRequested();
                log.LogError(error, "The repair failed, and will be retried.");
            }
        }
    }

    /// <summary>Gives up all keys with the weight 0, and waits until their new owners have them.</summary>
    public async Task HandOverAsync(CancellationToken cancellationToken)
    {
        // A member that has not joined owns nothing.
        if (ownership.Current.Epoch == 0)
        {
            return;
        }

        await cluster.ChangeTagsAsync(
            new Dictionary<string, string> { [WeightTag] = "0" },
            [],
            cancellationToken
        );

        while (!IsHandedOver(ownership.Current))
        {
            await Task.Delay(Store.RetryPeriod, cancellationToken);
        }
    }

    // The last member has nobody to hand its copies to.
    private bool IsHandedOver(OwnershipMap map) =>
        map.Members.Count == 0 || (!map.Members.Any(cluster.Identity.HasSameAddress) && copies.Keys is []);

    private async Task CopyPendingAsync(OwnershipMap map, CancellationToken token)
    {
        foreach (var batch in copies.Follow(map).Chunk(Store.BatchSize))
        {
            if (ownership.Current == map && await store.TryCopyAsync(map, batch, token))
            {
                copies.Settle(map, batch);
            }
        }
    }
}
