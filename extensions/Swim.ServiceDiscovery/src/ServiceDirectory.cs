using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Watches a running member, and tells callers where the cluster's services are. Just after the start, a missing name may simply not have arrived yet, so a
/// lookup waits, unless DNS knows the name. Each wait has a short timeout, because a name may be misspelled.
/// </summary>
internal sealed class ServiceDirectory : IDisposable
{
    // Limits the wait for the member's start. The member starts last, so a lookup during another service's start would otherwise wait forever.
    private static readonly TimeSpan MaxWaitForStart = TimeSpan.FromSeconds(10);

    // Limits the wait for a seed's answer. If a seed has answered, the sync with that seed gets the same time again.
    private static readonly TimeSpan MaxWaitForJoin = TimeSpan.FromSeconds(5);

    // Limit the wait for services that start together with this service, and join slightly later. The shorter limit applies.
    private const int LateProbePeriods = 2;
    private static readonly TimeSpan MaxWaitForLateMembers = TimeSpan.FromSeconds(2);

    private readonly Lock _following = new();
    private readonly ISwimCluster _cluster;
    private readonly TimeProvider _clock;
    private readonly ServiceFollower _follower;
    private readonly ServiceTable _table = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _settled = new();
    private readonly Lazy<Task> _waitForStart;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _settling;

    /// <param name="cluster">The member.</param>
    /// <param name="logger">Gets the addresses that cannot be used, and the names that no member has.</param>
    /// <param name="clock">The clock for the limits of waits; null for that of the system.</param>
    public ServiceDirectory(ISwimCluster cluster, ILogger logger, TimeProvider? clock = null)
    {
        _cluster = cluster;
        _clock = clock ?? TimeProvider.System;
        _follower = new ServiceFollower(_table, logger);
        Misses = new MissedServices(_table, logger);
        _waitForStart = new(() => _started.Task.WaitAsync(MaxWaitForStart, _clock));
        var watching = WatchAsync();
        cluster.FindContext()?.Watch("service discovery", watching);
        _settling = SettleAsync();
    }

    /// <summary>Logs why a lookup found no member.</summary>
    public MissedServices Misses { get; }

    /// <summary>Whether the wait after the start is over, so that a name that is missing does not exist.</summary>
    public bool IsSettled => _settled.IsCancellationRequested;

    /// <summary>Returns the members that have a service, and a token that fires when those members change.</summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="cancellationToken">Ends the wait after the start.</param>
    public async ValueTask<(IReadOnlyList<ServingMember> Members, IChangeToken Changed)> FindAsync(
        string service,
        CancellationToken cancellationToken
    )
    {
        var foundInDns = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        if (!IsSettled && !_table.Find(service).Members.Any(member => member.IsReady))
        {
            _ = AskDnsAsync(service, foundInDns, cancellationToken);
        }

        // YARP looks its destinations up before the host begins to start.
        if (_cluster.FindContext() is not { Started.IsCompleted: false, HostStart.HasBegun: false })
        {
            await Task.WhenAny(_waitForStart.Value, foundInDns.Task)
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }

        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var isSettled = IsSettled;
            var (members, changed) = _table.Find(service);

            if (isSettled || members.Any(member => member.IsReady))
            {
                return (members, changed);
            }

            if (!_started.Task.IsCompleted || foundInDns.Task.IsCompleted)
            {
                // The caller looks again when the wait is over, so that a name that never appears is logged.
                var settled = new CancellationChangeToken(_settled.Token);
                return (members, new CompositeChangeToken([changed, settled]));
            }

            var change = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            using var registration = changed.RegisterChangeCallback(_ => change.TrySetResult(), null);
            await Task.WhenAny(change.Task, _settling, foundInDns.Task)
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
    }

    public void Dispose() => _stopping.Cancel();

    /// <summary>
    /// Completes <paramref name="found"/> if DNS knows the name. A call to an ordinary host must not wait for the cluster, because the call may be part of
    /// the application's start.
    /// </summary>
    private static async Task AskDnsAsync(string name, TaskCompletionSource found, CancellationToken stop)
    {
        try
        {
            await Dns.GetHostAddressesAsync(name, stop).ConfigureAwait(false);
            found.SetResult();
        }
        catch (Exception exception)
            when (exception is SocketException or ArgumentException or OperationCanceledException)
        {
            // Only the cluster can have this name.
        }
    }

    private async Task WatchAsync()
    {
        try
        {
            await _cluster.WaitForStartAsync(_stopping.Token).ConfigureAwait(false);

            await foreach (var watched in _cluster.WatchAsync(_stopping.Token).ConfigureAwait(false))
            {
                Follow(watched.Event);

                // An instance that only calls services has the page too, so that the page is still available when all instances of a service are down.
                if (!_started.Task.IsCompleted)
                {
                    Pool.Complete(_started);
                    _cluster.GetPages().GetOrAdd(ServicesPage.PageName, () => new ServicesPage());
                }
            }
        }
        catch (Exception exception)
            when (exception is OperationCanceledException or ObjectDisposedException or SwimStartException)
        {
            // The member has ended. The last known addresses stay valid for the work that is still in progress.
        }
        finally
        {
            _started.TrySetResult();
        }
    }

    /// <summary>Updates the table for an event. Uses the latest snapshot and not the event's, because the table may already be ahead of the event.</summary>
    private void Follow(SwimEvent<NodeIdentity>? occurred)
    {
        using var scope = _following.EnterScope();
        _follower.Take(new WatchedEvent(occurred, _cluster.Snapshot));
    }

    private async Task SettleAsync()
    {
        try
        {
            await _started.Task.ConfigureAwait(false);
            var lateMembers = Task.Delay(TimeForLateMembers(), _clock, _stopping.Token);
            await WaitForJoinAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            if (!_cluster.IsJoining)
            {
                await WaitForJoinAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await lateMembers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The events of the sync may still be in the queue.
            Follow(null);
        }
        catch (InvalidOperationException)
        {
            // The member failed to start, so there is nothing to wait for.
        }
        finally
        {
            _ = Pool.CancelAsync(_settled);
        }
    }

    private Task WaitForJoinAsync() =>
        _cluster.WaitForTagsAsync(_stopping.Token).WaitAsync(MaxWaitForJoin, _clock);

    /// <summary>Returns how much longer to wait for late members. The wait counts from the member's start, which may be long before the first lookup.</summary>
    private TimeSpan TimeForLateMembers()
    {
        if (_cluster.FindContext() is not { Options: { } options } member)
        {
            return TimeSpan.Zero;
        }

        var time = LateProbePeriods * options.Config.ProbePeriod;
        var limit = time < MaxWaitForLateMembers ? time : MaxWaitForLateMembers;
        var remaining = limit - member.Clock.GetElapsedTime(member.StartedAt);
        return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
    }
}
