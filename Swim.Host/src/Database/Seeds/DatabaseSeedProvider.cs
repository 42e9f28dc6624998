using System.Data.Common;

namespace Swim.Host;

/// <summary>
/// Keeps the row of a member in a database table, and provides the rows of the others as seeds. A background loop talks to the database, and
/// the member gets its last result, so a slow database delays nothing. The member logs a failure once, as it does for any provider.
/// <para>
/// A member may conclude from a list that the instances which the list lacks have ended. So the provider throws instead of returning a list that is old,
/// or that may be incomplete after an outage.
/// </para>
/// </summary>
internal sealed class DatabaseSeedProvider : ISeedTable, IAsyncDisposable
{
    // The interval at which a new address or a leave is checked for. It is also the first backoff after a failure, which then doubles.
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(500);

    // The timeout for one write and read of the table. It is below the default of AloneAfter, so a member knows of a failure before it would act alone.
    private static readonly TimeSpan RoundTimeout = TimeSpan.FromSeconds(15);

    // After a failed login, SqlClient's pool repeats that failure for up to this long without asking the server.
    private static readonly TimeSpan SqlClientBlockingPeriod = TimeSpan.FromMinutes(1);

    private readonly DatabaseSeedOptions _options;
    private readonly SeedDatabase _database;
    private readonly TimeSpan _recoveryTime;
    private readonly SeedChoice _choice;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Outcome? _last;
    private TimeProvider _clock = TimeProvider.System;
    private Task _running = Task.CompletedTask;
    private TimeSpan _stopTimeout;
    private TimeSpan _retryWait;
    private bool _hasPreviewed;
    private bool _hasTidied;

    // The row that the table may have. A write that has failed may still have been committed.
    private SeedRegistration? _written;

    /// <param name="source">Opens the connections.</param>
    /// <param name="options">The checked options.</param>
    /// <param name="recoveryTime">Replaces <see cref="RecoveryTimeOf"/> in tests.</param>
    public DatabaseSeedProvider(
        DbDataSource source,
        DatabaseSeedOptions options,
        TimeSpan? recoveryTime = null
    )
    {
        _options = options;
        _database = new(source, options);
        _recoveryTime = recoveryTime ?? RecoveryTimeOf(_database.Kind, options.RenewPeriod);
        _choice = new(_recoveryTime);
    }

    public event EventHandler? SeedsChanged;

    public string Description => $"the table {_options.TableName} in the database";

    public bool AwaitsRenewals => _last is Outcome.AwaitsRenewals;

    /// <summary>The name of this machine in the table.</summary>
    public string Machine { get; init; } = Environment.MachineName;

    // The age of a list when the next round has just kept to its timeout. A list gets older if the driver ignores that timeout, or if the member has left.
    private TimeSpan MaxAge => RoundTimeout + _options.RenewPeriod + CheckPeriod + RoundTimeout;

    /// <summary>
    /// The longest time that a running member needs to renew its row after the database has returned. A round that began during the outage may hang until its
    /// timeout, the driver may then refuse logins, and the next round follows within a period.
    /// </summary>
    public static TimeSpan RecoveryTimeOf(SeedDatabaseKind kind, TimeSpan renewPeriod) =>
        renewPeriod
        + SeedChoice.StartSpread
        + kind switch
        {
            SeedDatabaseKind.Sqlite => TimeSpan.Zero,
            SeedDatabaseKind.SqlServer => RoundTimeout + SqlClientBlockingPeriod,
            _ => RoundTimeout,
        };

    /// <summary>Begins to register the member. The member's address is known only now, because the system may have chosen its port.</summary>
    public void Start(SwimNode node)
    {
        var nodeOptions = node.Options;
        _clock = nodeOptions.TimeProvider;
        _stopTimeout = new StopTimes(nodeOptions.LeaveTimeout).SeedRow;
        _running = node.Context.Run("database seeds", () => RunAsync(node, nodeOptions));
    }

    public async ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken)
    {
        await _answered.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return _last switch
        {
            Outcome.Failed failed => throw new InvalidOperationException(
                $"This member cannot use the table {_options.TableName}, and keeps trying. A running cluster continues without it, but new instances cannot find the cluster.",
                failed.Cause
            ),
            Outcome.AwaitsRenewals => throw new InvalidOperationException(
                $"The table {_options.TableName} may lack running instances, as after an outage of the database. This member gives them up to {_recoveryTime.TotalSeconds:0} s to renew their rows."
            ),
            Outcome.Listed listed when _clock.GetElapsedTime(listed.ReadAt) <= MaxAge => listed.Seeds,
            Outcome.Listed or null => throw new InvalidOperationException(
                $"This member has not read the table {_options.TableName} recently."
            ),
        };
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
        var startedAt = _clock.GetTimestamp();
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

            await Task.Delay(Shorter(CheckPeriod, _options.RenewPeriod), _clock, _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        using var limit = new CancellationTokenSource(_stopTimeout);
        await RemoveOwnRowAsync(limit.Token).ConfigureAwait(false);

        TimeSpan Now() => _clock.GetElapsedTime(startedAt);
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
                return _options.RenewPeriod;
            }

            // While a cluster is renamed, its members are registered under both names.
            var clusters = nodeOptions.AcceptedClusterNames.Prepend(own.Cluster);
            var beganAt = _clock.GetTimestamp();
            await PreviewOnceAsync(own, clusters, limit.Token).ConfigureAwait(false);

            _written = own;
            await _database.RegisterAsync(own, limit.Token, _choice.HidesOwnRow).ConfigureAwait(false);
            var known = _choice.Chosen.Select(seed => seed.Literal!).Union([own.EndPoint]);
            var rows = await _database.ReadAsync(clusters, limit.Token, known).ConfigureAwait(false);
            var seeds = _choice.Choose(own, rows, now());
            _retryWait = TimeSpan.Zero;

            if (seeds is null)
            {
                ReportWait();
                return _choice.Chosen.Count == 0 ? CheckPeriod : _options.RenewPeriod;
            }

            Provide(node, new(seeds, beganAt));

            if (_choice.HasRecovered(now()))
            {
                await TidyAsync(own, rows, limit.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return _options.RenewPeriod;
        }
        catch (Exception exception)
        {
            Failed(exception);
            _retryWait = Shorter(
                _retryWait == TimeSpan.Zero ? CheckPeriod : 2 * _retryWait,
                _options.RenewPeriod
            );
            return _retryWait;
        }
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    /// <summary>Reads the table before the member's first write, which must know whether the table shows an outage.</summary>
    private async Task PreviewOnceAsync(
        SeedRegistration own,
        IEnumerable<string> clusters,
        CancellationToken cancellationToken
    )
    {
        if (_hasPreviewed)
        {
            return;
        }

        _hasPreviewed = true;

        try
        {
            _choice.Preview(
                own,
                await _database.ReadAsync(clusters, cancellationToken).ConfigureAwait(false)
            );
        }
        catch (DbException)
        {
            // The table may not exist yet. The write creates it, or fails for the same reason.
        }
    }

    private void ReportWait()
    {
        if (_choice.AwaitsRenewals && _last is not Outcome.AwaitsRenewals)
        {
            Report(new Outcome.AwaitsRenewals());
        }
    }

    private void Report(Outcome outcome)
    {
        _last = outcome;
        Pool.Complete(_answered);
        SeedsChanged?.Invoke(this, EventArgs.Empty);
    }

    private void Provide(SwimNode node, Outcome.Listed listed)
    {
        var hadList = _last is Outcome.Listed;
        node.SeedsMisconfiguration = _choice.Misconfiguration;
        node.SetHint(SwimHintKind.NoAnswer, _options.TableName, _choice.Misconfiguration);
        _last = listed;
        Pool.Complete(_answered);
        var snapshot = node.Snapshot;

        // A registered instance that is no member may belong to another half of the cluster, which the member then asks at once.
        if (!hadList || snapshot.Members.Count == 0 || !listed.Seeds.TrueForAll(IsMember))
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
        Report(new Outcome.Failed(failure));
    }

    /// <summary>
    /// Deletes the rows that crashes have left behind: once per start, and whenever a read shows an expired row. An expired row is also the only sign of an
    /// outage that a new member has, so a row is kept until its instance has had the recovery time to renew the row.
    /// </summary>
    private async Task TidyAsync(
        SeedRegistration own,
        List<SeedRow> rows,
        CancellationToken cancellationToken
    )
    {
        if (!_hasTidied || rows.Exists(row => row.IsExpired))
        {
            _hasTidied = true;
            await _database
                .RemoveExpiredAsync(own.Cluster, _recoveryTime, cancellationToken)
                .ConfigureAwait(false);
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

    /// <summary>The result of the latest round.</summary>
    private closed record Outcome
    {
        public sealed record Listed(List<SeedAddress> Seeds, long ReadAt) : Outcome;

        public sealed record AwaitsRenewals : Outcome;

        public sealed record Failed(Exception Cause) : Outcome;
    }
}
