using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Drives the <see cref="JobTurns"/> of a job with a real member and real time.</summary>
internal sealed class JobRunner(
    JobIdentity identity,
    Func<CancellationToken, Task> job,
    ClusterJobOptions options,
    TimeProvider clock,
    ILogger logger
) : IJobEffects
{
    private readonly LastRunFile? _file = options.LastRunFile is { } path
        ? new(identity.Name, path, logger)
        : null;

    // Holds a token while a step may be needed.
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(1);

    private readonly RunQuestions _questions = new();
    private readonly ConcurrentDictionary<SwimHintKind, string?> _hints = [];

    private ISwimCluster _cluster = null!;
    private MemberJobs _jobs = null!;
    private JobTurns _turns = null!;
    private JobMetrics? _metrics;
    private LeaseRunner? _lease;
    private volatile Running? _run;
    private long _startedAt;
    private string? _obstacle;
    private bool _hasWarnedOfSeeds;
    private Task _sharing = Task.CompletedTask;
    private Task _joining = Task.CompletedTask;

    public JobIdentity Job => identity;

    /// <summary>The name of the job in the keys of its states.</summary>
    public string KeyName => _turns.KeyName;

    public JobSchedule? Schedule => options.Schedule;

    public TimeZoneInfo TimeZone => options.TimeZone;

    /// <summary>Ends, after the job did, when it is cancelled or the member ends.</summary>
    public async Task RunAsync(ISwimCluster cluster, CancellationToken stop)
    {
        _cluster = cluster;

        // This comes before the first wait, because the order in which the jobs start decides their names.
        identity = JobFilters.Of(cluster).Add(identity, options.Filter, stop);

        // A step may wait for the disk, or for the member.
        using var stopping = stop.Register(Cancel);
        var following = FollowAsync(stop);

        // Not before the first event, as the member of a service starts last.
        if (await _changed.Reader.WaitToReadAsync(CancellationToken.None).ConfigureAwait(false))
        {
            using var alarm = clock.CreateTimer(
                _ => Wake(),
                null,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan
            );
            Start();

            try
            {
                await foreach (
                    var _ in _changed.Reader.ReadAllAsync(CancellationToken.None).ConfigureAwait(false)
                )
                {
                    if (stop.IsCancellationRequested)
                    {
                        break;
                    }

                    await StepAsync(alarm, awaitsRun: false, stop).ConfigureAwait(false);
                }
            }
            finally
            {
                await EndAsync(alarm, stop).ConfigureAwait(false);
            }
        }

        await following.ConfigureAwait(false);
    }

    /// <summary>What this member knows of the job, for the dashboard. Any thread may call it.</summary>
    public JobReport Report() =>
        new(
            identity.Name,
            KeyName,
            identity.IsLeader,
            _metrics!.HasTurn,
            Schedule?.Describe(),
            Schedule is null ? null : TimeZone.Id,
            Schedule?.NextAfter(clock.GetUtcNow(), TimeZone),
            _hints.GetValueOrDefault(SwimHintKind.JobWaits),
            _hints.GetValueOrDefault(SwimHintKind.JobOverdue)
        );

    /// <summary>Asks whether this member could run the job now, or has it run the job.</summary>
    public Task<RunNowReply> AskAsync(bool runs)
    {
        var reply = _questions.AskAsync(runs);
        Wake();
        return reply;
    }

    public void Begin(JobRun run)
    {
        // Code of the job that blocks before its first await must not hold up the end of its turn.
        var cancellation = new CancellationTokenSource();
        var start = new Task<Task>(
            () => RunOnceAsync(run, cancellation.Token),
            TaskCreationOptions.DenyChildAttach
        );
        var work = start.Unwrap();
        _run = new Running(work, cancellation, _turns.UsesLease ? run.HolderNumber : null);
        WarnIfSeedsAreSilent();
        start.Start(TaskScheduler.Default);
        _ = work.ContinueWith(_ => Wake(), TaskScheduler.Default);
        cancellation.Token.Register(() => _ = ExpectEndAsync(work));
    }

    public void Cancel() => _ = _run?.Cancellation.CancelAsync();

    public void Count(JobRunRecord run) => _metrics!.Ended(run);

    public void Hint(SwimHintKind kind, string? text)
    {
        _hints[kind] = text;
        _cluster.SetHint(kind, identity.Name, text);
    }

    // The mark of a file must not replace a later one that has not arrived yet.
    public void Share(string key, RunMark mark, bool isOwn) =>
        _sharing = isOwn || _joining.IsCompleted ? ShareAsync(key, mark, isOwn) : Task.CompletedTask;

    public void Publish(string key, byte[] state)
    {
        // A run may have set the key since this step has looked at it.
        var writing =
            _jobs.Node?.ReplaceStateAsync(key, state, present => JobState.Read(present.Span) is not null)
            ?? _cluster.SetStateAsync(key, state);
        _sharing = Task.WhenAll(_sharing, FaultOfAsync(writing));
    }

    public void Save(RunMark mark, ScheduleMark? schedule) => _file?.Save(mark, schedule?.ToString());

    private static async Task<Exception?> FaultOfAsync(Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
            return null;
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    private void Start()
    {
        var saved = (_file?.Load(), ScheduleMark.Parse(_file?.Schedule));
        _startedAt = clock.GetTimestamp();
        _jobs = MemberJobs.Of(_cluster);
        var member = _jobs.Node ?? _cluster;
        _metrics = new JobMetrics((member as ITraitsRequester)?.NodeOptions, identity.Name);

        try
        {
            _obstacle = _jobs.Add(
                this,
                options.RunOnEachSide ? null : options.LeaseSettingsOf(identity),
                clock,
                Use
            );
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            _obstacle = _jobs.Add(this, settings: null, clock, Use);

            if (_obstacle is null)
            {
                JobLog.Doubtful(
                    logger,
                    identity.Name,
                    $"It has no lease, so each side of a partition runs it. {exception.Message}"
                );
            }
        }

        member.GetPages().GetOrAdd(JobsPage.PageName, () => new JobsPage(member, _jobs));

        void Use(LeaseRunner? lease)
        {
            _lease = lease;
            lease?.StatusChanged += LeaseChanged;
            lease?.Lease.WentOnAlone += WentOnAlone;
            lease?.Lease.WentOnWithoutRemoved += WentOnWithoutRemoved;
            _turns = new JobTurns(identity, options, saved, lease?.Lease, this, logger);
        }
    }

    /// <summary>Waits for the run, tells the others of it, and hands the lease over.</summary>
    private async Task EndAsync(ITimer alarm, CancellationToken stop)
    {
        _questions.Close();
        _turns.Stop();
        await StepAsync(alarm, awaitsRun: true, stop).ConfigureAwait(false);

        if (_lease is { } lease)
        {
            await lease.WaitForReleaseAsync().ConfigureAwait(false);
            lease.StatusChanged -= LeaseChanged;
            lease.Lease.WentOnAlone -= WentOnAlone;
            lease.Lease.WentOnWithoutRemoved -= WentOnWithoutRemoved;
        }

        _jobs.Remove(this);
        _metrics!.Stop();
    }

    private async Task StepAsync(ITimer alarm, bool awaitsRun, CancellationToken stop)
    {
        if (
            _run is { Work: var work } run
            && (awaitsRun || (work.IsCompleted && !stop.IsCancellationRequested))
        )
        {
            var fault = await FaultOfAsync(work).ConfigureAwait(false);

            if (run.HasLostLease)
            {
                _turns.LoseTurn();
            }

            _turns.Ended(fault, clock.GetElapsedTime(_startedAt), clock.GetUtcNow());

            // What the job left running ends with it.
            Cancel();
            _run = null;
        }

        var wait = _turns.Step(View());

        if (_questions.Answer(_turns))
        {
            wait = _turns.Step(View());
        }

        _metrics!.HasTurn = _turns.HasTurn;
        alarm.RingAfter(wait);
        await _sharing.ConfigureAwait(false);
    }

    private JobView View() =>
        new(
            _cluster.IsJoining,
            _cluster.Snapshot,
            _cluster.Hints,
            _jobs.Misconfiguration,
            _obstacle ?? _jobs.Node?.OfferRefusal?.Reason,
            clock.GetElapsedTime(_startedAt),
            clock.GetUtcNow()
        );

    /// <summary>The run is cancelled here and not in the next step, which may be waiting for a disk.</summary>
    private void LeaseChanged(LeaseStatus status)
    {
        if (_run is { Work.IsCompleted: false, Number: not null } run && status.Number != run.Number)
        {
            run.HasLostLease = true;
            _ = run.Cancellation.CancelAsync();
        }

        Wake();
    }

    private void WarnIfSeedsAreSilent()
    {
        if (
            !_hasWarnedOfSeeds && _jobs.Node is { IsUnanswered: true, MayBeCutOff: true, MayBeUnheard: false }
        )
        {
            _hasWarnedOfSeeds = true;
            JobLog.Doubtful(
                logger,
                identity.Name,
                "No seed has answered within AloneAfter, so it may be running there too"
            );
        }
    }

    private void WentOnAlone(int members) => JobLog.ContinuesAlone(logger, identity.Name, members);

    private void WentOnWithoutRemoved(string members) =>
        JobLog.ContinuesWithoutRemoved(logger, identity.Name, members);

    private Task RunOnceAsync(JobRun run, CancellationToken stop)
    {
        // On a busy machine the lease may have ended while this call was queued.
        if (_lease is { } lease)
        {
            LeaseChanged(lease.Lease.Status);
        }

        stop.ThrowIfCancellationRequested();
        JobRun.Current = run;
        return options.AcquireLock is { } acquire ? JobLock.RunAsync(acquire, run, job, stop) : job(stop);
    }

    /// <summary>A member that cannot reach this one begins about then.</summary>
    private async Task ExpectEndAsync(Task work)
    {
        await work.WaitAsync(options.SettleTime, clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (!work.IsCompleted)
        {
            JobLog.DoesNotEnd(logger, identity.Name, options.SettleTime.TotalSeconds);
        }
    }

    private void Wake() => _changed.Writer.TryWrite(true);

    private async Task FollowAsync(CancellationToken stop)
    {
        try
        {
            // No event tells that a member stops waiting for its seeds.
            _joining = _cluster.WaitWhileJoiningAsync(stop);
            _ = _joining.ContinueWith(
                _ => Wake(),
                stop,
                TaskContinuationOptions.OnlyOnRanToCompletion,
                TaskScheduler.Default
            );

            await foreach (var _ in _cluster.WatchAsync(stop).ConfigureAwait(false))
            {
                Wake();
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // As asked.
        }
        finally
        {
            _changed.Writer.Complete();
        }
    }

    /// <summary>If it fails, each later step tries again.</summary>
    private async Task ShareAsync(string key, RunMark mark, bool isOwn)
    {
        var sharing = _cluster.SetStateAsync(key, mark.ToString());

        if (await FaultOfAsync(sharing).ConfigureAwait(false) is { } fault && isOwn)
        {
            JobLog.NotShared(logger, identity.Name, fault.Message);
        }
    }

    /// <summary>A run in progress, with the number of its lease if it has one.</summary>
    private sealed record Running(Task Work, CancellationTokenSource Cancellation, long? Number)
    {
        public bool HasLostLease { get; set; }
    }
}
