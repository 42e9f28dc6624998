using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Runs one health check repeatedly. It does not use <see cref="HealthCheckService"/>, because that logs an error for every unhealthy
/// result, and because one slow check would delay the results of all others.
/// </summary>
internal sealed class ReadinessCheck(
    HealthCheckRegistration registration,
    TimeSpan period,
    IServiceProvider services,
    TimeProvider clock
)
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    // An instance that warms up should get calls soon after it is ready, so its check runs more often until it first passes.
    private static readonly TimeSpan WarmUpPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxWarmUpTime = TimeSpan.FromMinutes(2);

    private readonly TaskCompletionSource _firstResult = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private volatile string? _failure = "has no result yet";

    public string Name => registration.Name;

    /// <summary>Why the check keeps the instance from being ready, as the end of a sentence; null if the check passes.</summary>
    public string? Failure => _failure;

    /// <summary>Whether the check has turned out to be Swim's own health check of a member, which never affects readiness.</summary>
    public bool IsOfMember { get; private set; }

    public Task FirstResult => _firstResult.Task;

    /// <summary>Runs the check until the token is cancelled, and calls back after each result.</summary>
    public async Task RunAsync(Action resulted, CancellationToken stop)
    {
        var startedAt = clock.GetTimestamp();
        var hasPassed = false;
        var timeout = registration.Timeout > TimeSpan.Zero ? registration.Timeout : DefaultTimeout;

        while (!stop.IsCancellationRequested)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var run = Pool.Run(() => CheckAsync(limit.Token));
            await ((Task)run.WaitAsync(timeout, clock, stop)).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
            );
            stop.ThrowIfCancellationRequested();
            _failure = run.IsCompleted
                ? await run.ConfigureAwait(false)
                : Failed($"took more than {timeout}");
            Pool.Complete(_firstResult);
            resulted();

            // A check that ignores its token does not run twice at once.
            await Pool.CancelAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await run.WaitAsync(stop).ConfigureAwait(false);

            hasPassed |= _failure is null;
            var isWarmingUp = !hasPassed && clock.GetElapsedTime(startedAt) < MaxWarmUpTime;
            var interval = isWarmingUp && WarmUpPeriod < period ? WarmUpPeriod : period;
            await Task.Delay(interval, clock, stop).ConfigureAwait(false);
        }
    }

    private async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            var scope = services.CreateAsyncScope();
            await using var _ = scope.ConfigureAwait(false);
            var check = registration.Factory(scope.ServiceProvider);

            // Callers know the state of the member already, and the check of another cluster says nothing about this one.
            if (check is IMemberHealthCheck)
            {
                IsOfMember = true;
                return null;
            }

            var context = new HealthCheckContext { Registration = registration };
            var result = await check.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
            return result.Status == HealthStatus.Unhealthy
                ? $"is unhealthy ({result.Description ?? "no description"})"
                : null;
        }
        catch (Exception exception)
        {
            return Failed($"threw {exception.GetType().Name} ({exception.Message})");
        }
    }

    /// <summary>Returns the reason for a check that threw or timed out, or null if its registration does not make a failure unhealthy.</summary>
    private string? Failed(string reason) =>
        registration.FailureStatus == HealthStatus.Unhealthy ? reason : null;
}
