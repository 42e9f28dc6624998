using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Runs the exchange of keys from the start of the member to its end.</summary>
internal sealed class KeyRingService(
    string application,
    SwimService member,
    KeyRingStore store,
    KeyRingExchange exchange,
    KeyRingWaits waits,
    SharedKeyRing ring,
    KeyRingProblems problems,
    ILogger logger
) : IHostedLifecycleService, IAsyncDisposable
{
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing;

    private static readonly TimeSpan MaxStartWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StragglerWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DirectoryPeriod = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<bool> _membersChanged = Channel.CreateBounded<bool>(1);
    private Task _starting = Task.CompletedTask;
    private Task _joined = Task.CompletedTask;
    private Task _running = Task.CompletedTask;
    private volatile bool _isOpen;
    private int _isDisposed;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        member.BeforeLeaving.Add(HandOverAsync);
        member.Dependents.Add(this);
        var calls = NodeMessenger.SubscribeFeature(member.Messenger, exchange.Topic, NameOwner.Feature);
        _starting = OpenAsync(calls, _stop.Token);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The member has been started before this, because it was registered first.</summary>
    public Task StartedAsync(CancellationToken cancellationToken) => _starting.WaitAsync(cancellationToken);

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        // The last requests may have changed the ring since the member has left, and a host can be disposed without being stopped.
        await HandOverAsync(CancellationToken.None).ConfigureAwait(false);
        LogWhatIsLost();
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_starting, _running)
            .WaitAsync(member.Settings.LeaveTimeout)
            .ConfigureAwait(Quietly);
    }

    private async Task OpenAsync(ISwimSubscription subscription, CancellationToken stop)
    {
        var hasKeysOfOthers = false;

        try
        {
            exchange.Open(await CheckTransportAsync(stop).ConfigureAwait(false), () => member.Identity);
            _isOpen = true;
            problems.MemberStarted();
            var place = store.DirectoryName is { } directory ? $"in {directory}" : "only in memory";
            KeyRingLog.Sharing(logger, application, place);

            _joined = subscription.WaitUntilReadyAsync(stop);
            _running = Task.WhenAll(
                subscription.RunAsync(exchange, stop),
                WatchMembersAsync(stop),
                ShareAsync(stop),
                SyncDirectoryAsync(stop)
            );

            if (member.NodeOptions is { Seeds.Count: > 0 } or { SeedProviders.Count: > 0 })
            {
                waits.ExpectNewcomers();
            }

            var first = ExchangeFirstAsync(stop);
            await ((Task)first).WaitAsync(MaxStartWait, stop).ConfigureAwait(Quietly);
            hasKeysOfOthers = first.IsCompletedSuccessfully && await first.ConfigureAwait(false);
        }
        finally
        {
            waits.FirstExchange.TrySetResult();
        }

        if (hasKeysOfOthers)
        {
            // This spares the first request the wait for a new key. If it fails, Data Protection logs why, and the request tries again.
            await ((Task)Task.Run(() => ring.GetCurrentKeyRing().DefaultKeyId, stop)).ConfigureAwait(Quietly);
        }
    }

    /// <summary>The rule comes from the running member, because settings, code and providers can all change its address and keys.</summary>
    private async Task<TransportRule> CheckTransportAsync(CancellationToken stop)
    {
        await member.WatchAsync(stop).FirstAsync(stop).ConfigureAwait(false);
        var options = member.NodeOptions;
        var rule = new TransportRule(
            options.HasKeys,
            options.Encryption,
            options.Streams,
            member.LocalEndPoint.Address,
            member.Identity.EndPoint.Address
        );
        return rule.Refusal is { } refusal ? throw new SwimStartException(refusal) : rule;
    }

    /// <summary>Returns whether all other instances have answered. Once one has sent keys, the rest get only a short time.</summary>
    private async Task<bool> ExchangeFirstAsync(CancellationToken stop)
    {
        await _joined.ConfigureAwait(false);
        var exchanges = exchange.Share();
        var all = Task.WhenAll(exchanges);

        await foreach (var ended in Task.WhenEach(exchanges).WithCancellation(stop).ConfigureAwait(false))
        {
            if (await ended.ConfigureAwait(false) && store.Replica.KeyCount > 0)
            {
                await ((Task)all).WaitAsync(StragglerWait, stop).ConfigureAwait(Quietly);
                return true;
            }
        }

        return Array.TrueForAll(await all.ConfigureAwait(false), isConfirmed => isConfirmed);
    }

    private async Task WatchMembersAsync(CancellationToken stop)
    {
        await foreach (var _ in member.WatchAsync(stop).ConfigureAwait(false))
        {
            _membersChanged.Writer.TryWrite(true);
        }
    }

    private async Task ShareAsync(CancellationToken stop)
    {
        await _joined.ConfigureAwait(false);

        while (!stop.IsCancellationRequested)
        {
            using var round = CancellationTokenSource.CreateLinkedTokenSource(stop);
            round.CancelAfter(RetryPeriod);
            var ringChanged = store.Replica.Changed.WaitAsync(round.Token);
            _membersChanged.Reader.TryRead(out _);
            _ = exchange.Share();
            await Task.WhenAny(ringChanged, _membersChanged.Reader.WaitToReadAsync(round.Token).AsTask())
                .ConfigureAwait(false);
            await round.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task SyncDirectoryAsync(CancellationToken stop)
    {
        while (store.DirectoryName is not null)
        {
            await Task.Delay(DirectoryPeriod, stop).ConfigureAwait(false);
            store.SyncDirectory();
        }
    }

    /// <summary>A member that has left learns of no further instances, so one that has just started first finishes its join.</summary>
    private async Task HandOverAsync(CancellationToken cancellationToken)
    {
        if (_isOpen && store.Replica.Version > 0)
        {
            await ShareWithAllAsync()
                .WaitAsync(member.Settings.LeaveTimeout, cancellationToken)
                .ConfigureAwait(Quietly);
        }

        async Task ShareWithAllAsync()
        {
            if (member.ConnectionState != ConnectionState.Defunct)
            {
                await _joined.ConfigureAwait(Quietly);
            }

            await Task.Run(store.SyncDirectory, cancellationToken).ConfigureAwait(false);
            await Task.WhenAll(exchange.Share()).ConfigureAwait(false);
        }
    }

    private void LogWhatIsLost()
    {
        if (!_isOpen || store.Replica.Version == 0)
        {
            return;
        }

        var (others, confirmed) = exchange.CountConfirmations();

        if (others > 0 && confirmed == 0)
        {
            KeyRingLog.NotHandedOver(logger);
        }
        else if (others == 0 && store.DirectoryName is null)
        {
            KeyRingLog.KeysEnd(logger);
        }
    }
}
