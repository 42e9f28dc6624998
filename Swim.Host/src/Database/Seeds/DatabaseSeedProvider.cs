using System.Data.Common;

namespace Swim.Host;

/// <summary>
/// Keeps the row of a member in a database table, and provides the rows of the others as seeds. A background loop talks to the database, and
/// the member gets its last result, so a slow database delays nothing. The member logs a failure once, as it does for any provider.
/// </summary>
internal sealed class DatabaseSeedProvider(DbDataSource source, DatabaseSeedOptions options)
    : ISeedProvider,
        IAsyncDisposable
{
    // The interval at which a new address or a leave is checked for. It is also the first backoff after a failure, which then doubles.
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(500);

    // The timeout for one write and read of the table. It is below the default of AloneAfter, so a member knows of a failure before it would act alone.
    private static readonly TimeSpan RoundTimeout = TimeSpan.FromSeconds(15);

    private readonly SeedDatabase _database = new(source, options);
    private readonly SeedChoice _choice = new(options.RenewPeriod);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Outcome _last = new([], null);
    private Task _running = Task.CompletedTask;
    private TimeSpan _stopTimeout;
    private TimeSpan _retryWait;
    private bool _hasTidied;

    // The row that the table may have. A write that has failed may still have been committed.
    private SeedRegistration? _written;

    public event EventHandler? SeedsChanged;

    /// <summary>The name of this machine in the table.</summary>
    public string Machine { get; init; } = Environment.MachineName;

    /// <summary>Begins to register the member. The member's address is known only now, because the system may have chosen its port.</summary>
    public void Start(SwimNode node)
    {
        var nodeOptions = node.Options;
        _stopTimeout = new StopTimes(nodeOptions.LeaveTimeout).SeedRow;
        _running = node.Context.Run("database seeds", () => RunAsync(node, nodeOptions));
    }

    public async ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken)
    {
        await _answered.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        var (seeds, failure) = _last;
        return failure is null
            ? seeds
            : throw new InvalidOperationException(
                $"This member cannot use the table {options.TableName}, and keeps trying. A running cluster continues without it, but new instances cannot find the cluster.",
                failure
            );
    }

    /// <summary>Removes the row. If the database does not answer within the member's LeaveTimeout, the row is left to expire.</summary>
    public async ValueTask DisposeAsync()
    {
        _ = Pool.CancelAsync(_stop);
        Pool.Complete(_answered);
        await _running.WaitAsync(_stopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The member and the container both dispose the provider, and only the first has to wait.
        _running = Task.CompletedTask;
    }

    private async Task RunAsync(SwimNode node, SwimNodeOptions nodeOptions)
    {
        var clock = nodeOptions.TimeProvider;
        var startedAt = clock.GetTimestamp();
        var dueAt = TimeSpan.Zero;
        SeedRegistration? attempted = null;

        while (!_stop.IsCancellationRequested)
        {
            var isMember = node.ConnectionState != ConnectionState.Defunct && !node.Completion.IsCompleted;
            var own = isMember
                ? new SeedRegistration(nodeOptions.ClusterName, node.Identity.EndPoint, Machine)
                : null;

            if (own != attempted || Now() >= dueAt)
            {
                attempted = own;
                var wait = await TryRoundAsync(node, nodeOptions, own, Now).ConfigureAwait(false);
                dueAt = Now() + wait;
            }

            await Task.Delay(Shorter(CheckPeriod, options.RenewPeriod), clock, _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        using var limit = new CancellationTokenSource(_stopTimeout);
        await RemoveOwnRowAsync(limit.Token).ConfigureAwait(false);

        TimeSpan Now() => clock.GetElapsedTime(startedAt);
    }

    /// <summary>Brings the row up to date and reads the others. Returns the time until the next round.</summary>
    private async Task<TimeSpan> TryRoundAsync(
        SwimNode node,
        SwimNodeOptions nodeOptions,
        SeedRegistration? own,
        Func<TimeSpan> now
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(RoundTimeout);

        try
        {
            if (own != _written)
            {
                await RemoveOwnRowAsync(limit.Token).ConfigureAwait(false);
            }

            if (own is null)
            {
                return options.RenewPeriod;
            }

            _written = own;
            await _database.RegisterAsync(own, limit.Token).ConfigureAwait(false);

            // While a cluster is renamed, its members are registered under both names.
            var clusters = nodeOptions.AcceptedClusterNames.Prepend(own.Cluster);
            var rows = await _database.ReadAsync(clusters, limit.Token).ConfigureAwait(false);
            _retryWait = TimeSpan.Zero;

            if (_choice.Choose(own, rows, now()) is not { } seeds)
            {
                return CheckPeriod;
            }

            Provide(node, seeds);
            await TidyOnceAsync(own, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return options.RenewPeriod;
        }
        catch (Exception exception)
        {
            Failed(exception);
            _retryWait = Shorter(
                _retryWait == TimeSpan.Zero ? CheckPeriod : 2 * _retryWait,
                options.RenewPeriod
            );
            return _retryWait;
        }
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private void Provide(SwimNode node, List<SeedAddress> seeds)
    {
        node.SeedsMisconfiguration = _choice.Misconfiguration;
        node.SetHint(SwimHintKind.NoAnswer, options.TableName, _choice.Misconfiguration);
        _last = new Outcome(seeds, null);
        Pool.Complete(_answered);
        var snapshot = node.Snapshot;

        // A registered instance that is no member may belong to another half of the cluster, which the member then asks at once.
        if (snapshot.Members.Count == 0 || !seeds.TrueForAll(IsMember))
        {
            SeedsChanged?.Invoke(this, EventArgs.Empty);
        }

        bool IsMember(SeedAddress seed)
        {
            var address = NodeIdentity.Unknown(seed.Literal!);
            return address.HasSameAddress(snapshot.Identity)
                || (snapshot.TryGetMember(address, out var member) && member.IsActive);
        }
    }

    private void Failed(Exception exception)
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        _choice.Failed();
        var failure =
            exception is OperationCanceledException
                ? new TimeoutException($"The database did not answer within {RoundTimeout}.", exception)
                : exception;
        _last = new Outcome([], failure);
        Pool.Complete(_answered);
        SeedsChanged?.Invoke(this, EventArgs.Empty);
    }

    /// <summary>
    /// Deletes the expired rows, once per start. That keeps the table small, because only a crash leaves a row behind, and a start follows a crash.
    /// </summary>
    private async Task TidyOnceAsync(SeedRegistration own, CancellationToken cancellationToken)
    {
        if (!_hasTidied)
        {
            _hasTidied = true;
            await _database.RemoveExpiredAsync(own.Cluster, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Tries once to delete this member's row. An error of the database is ignored, because the row expires anyway.</summary>
    private async Task RemoveOwnRowAsync(CancellationToken cancellationToken)
    {
        if (_written is { } written)
        {
            _written = null;
            await _database
                .RemoveAsync(written, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private sealed record Outcome(IReadOnlyList<SeedAddress> Seeds, Exception? Failure);
}
