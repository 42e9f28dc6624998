using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Completes when the application has finished the work for which its member must stay in the cluster.</summary>
internal delegate Task DrainCondition(IServiceProvider services, CancellationToken cancellationToken);

/// <summary>The wait of a stopping service for the conditions of <see cref="SwimBuilderExtensions.AddDrainCondition"/>.</summary>
internal sealed class DrainConditions(
    IReadOnlyList<DrainCondition> conditions,
    IServiceProvider services,
    ILogger logger
)
{
    private Task? _wait;

    public bool Exist => conditions.Count > 0;

    /// <summary>Calls all conditions once, and waits for them. A condition that fails or is late is logged, because the member must still leave.</summary>
    /// <param name="deadline">The host's deadline, whose reserve the member needs to hand over its data.</param>
    /// <param name="limit">Is cancelled when the host's time is up.</param>
    public Task WaitAsync(HandoverDeadline? deadline, CancellationToken limit) =>
        _wait ??= Exist ? WaitForAllAsync(deadline, limit) : Task.CompletedTask;

    private async Task WaitForAllAsync(HandoverDeadline? deadline, CancellationToken limit)
    {
        using var reserve = deadline?.CancelAtReserve();
        using var first = CancellationTokenSource.CreateLinkedTokenSource(limit, reserve?.Token ?? default);
        await Task.WhenAll(conditions.Select(condition => WaitForAsync(condition, first.Token)))
            .ConfigureAwait(false);
    }

    private async Task WaitForAsync(DrainCondition condition, CancellationToken stop)
    {
        try
        {
            // A condition that blocks its thread must hold up neither the other conditions nor the deadline.
            await Pool.Run(() => condition(services, stop)).WaitAsync(stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Log.DrainConditionLate(logger);
        }
        catch (Exception exception)
        {
            Log.DrainConditionFailed(logger, exception);
        }
    }
}
