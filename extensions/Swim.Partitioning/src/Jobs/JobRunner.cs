using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Logging;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Drives one job at one member: steps its <see cref="JobTurns"/> and carries out the effects. When the runner stops, it waits for the run, tells the other
/// members of the run's end, and only then releases the lease, so that the next holder begins after the run.
/// </summary>
internal sealed class JobRunner : LeasedExtension, IJobEffects
{
    private readonly JobSetup _setup;
    private readonly ILogger _logger;
    private readonly JobWork _work;
    private readonly LastRunSaver _saver;
    private readonly ConcurrentDictionary<SwimHintKind, string?> _hints = [];
    private readonly TaskCompletionSource _stopped = new();
    private JobMetrics? _metrics;
    private bool _hasMember;
    private string? _obstacle;
    private (string Key, RunMark LastRun)? _sharing;
    private AwakeTime _eventAt;
    private int _writes;

    // An electorate that this member has made while it could not run the job, and that the log has not reported yet.
    private Founding<NodeIdentity>? _unreported;

    // The scheduled time of the run that the member's stop has cancelled.
    private DateTimeOffset? _cancelledByStop;

    private JobRunner(IExtensionEffects effects, JobSetup setup)
        : base(effects)
    {
        _setup = setup;
        _logger = Member.CreateLogger(setup.Logger);
        _work = new JobWork(effects, setup, _logger);
        var file = setup.Options.LastRunFile is { } path ? new LastRunFile(Job.Name, path, _logger) : null;
        _saver = new LastRunSaver(effects, setup.File ?? file, EndIfDone);
    }

    /// <summary>The job's identity. Any thread may read this property and the properties that follow.</summary>
    public JobIdentity Job => _setup.Identity;

    /// <inheritdoc cref="JobTurns.KeyName"/>
    public string KeyName => Turns!.KeyName;

    public JobSchedule? Schedule => _setup.Options.Schedule;

    public TimeZoneInfo TimeZone => _setup.Options.TimeZone;

    /// <summary>Null until the member has started and the file has been read.</summary>
    public JobTurns? Turns { get; private set; }

    /// <summary>Null if the job has no lease.</summary>
    public Lease? Lease { get; private set; }

    public CrashGuard? Crashes { get; private set; }

    public override TimeSpan? FinishTime => _setup.FinishTime;

    public override string PartName => $"job {Job.Name}";

    protected override bool IsBusy => _work.IsRunning || _saver.IsBusy;

    protected override bool IsReleasing => _writes > 0 || Lease?.IsReleasing == true;

    private MemberJobs Jobs => MemberJobs.Of(Member);

    private JobView JobView =>
        new(View, _obstacle ?? View.OfferRefusal, TimeSpan.FromTicks(Now.Ticks), Now.TimeOfDay);

    /// <summary>Runs a job until its member stops.</summary>
    public static ExtensionDriver<JobRunner> Attach(IMemberContext member, JobSetup setup)
    {
        member.TestHost?.NeedTime();
        return member.Attach(effects => new JobRunner(effects, setup), clock: setup.Clock);
    }

    /// <summary>Runs a job that is a class until its member stops, under the lease that the class needs.</summary>
    public static void AttachClass(IMemberContext member, JobSetup setup, Type type) =>
        LeaseChoice.Run(
            member,
            new ClassWork(type, setup.Identity.LeaseId, setup.Options.FilterWithoutTag(), setup.Logger),
            lease => Attach(member, setup with { Identity = setup.Identity.WithKind(lease) })
        );

    /// <summary>Runs a job until it is cancelled or its member stops, and ends after the job has.</summary>
    public static async Task RunAsync(IMemberContext member, JobSetup setup, CancellationToken stop)
    {
        using var driver = Attach(member, setup);
        using var stopping = stop.Register(End);
        await driver.Shared.Ended.ConfigureAwait(false);

        // Wait for the member's stop, because a caller that repeats this call would otherwise restart a job that a draining member has handed over.
        var stopped = driver.Shared._stopped.Task;
        await stopped.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await member
            .FlushLogAsync()
            .WaitAsync(JobWork.MaxLogWait, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        void End()
        {
            using var scope = driver.Enter();
            scope.Extension.End();
        }
    }

    /// <summary>What this member knows of the job, for the dashboard. Any thread may call it.</summary>
    public JobReport Report() =>
        new(
            Job.Name,
            KeyName,
            Job.IsLeader,
            _metrics!.IsHolder,
            Schedule?.Describe(),
            Schedule is null ? null : TimeZone.Id,
            _hints.GetValueOrDefault(SwimHintKind.JobWaits),
            _hints.GetValueOrDefault(SwimHintKind.JobOverdue)
        );

    /// <summary>Asks whether this member could run the job now, or has it run the job. Any thread may call it.</summary>
    /// <param name="runs">Whether to run the job.</param>
    /// <param name="answered">Gets the answer, without the job's lock.</param>
    public void Ask(bool runs, Action<RunNowReply> answered)
    {
        Effects.Post(Answer);

        void Answer()
        {
            Step();

            if (runs)
            {
                Turns!.RunNow(Reply);
            }
            else
            {
                Reply(new RunNowReply(Turns!.WhyNotRunNow(), null));
            }

            Step();
        }

        void Reply(RunNowReply reply) => Effects.Defer(() => answered(reply));
    }

    /// <summary>Cancels the run at this member, if there is one. Any thread may call it, and gets the answer without the job's lock.</summary>
    public void CancelRun(Action<RunNowReply> answered) =>
        Effects.Post(() =>
        {
            Turns!.CancelRun(JobView, reply => Effects.Defer(() => answered(reply)));
            Step();
        });

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        if (!_hasMember && Stage == StopStage.NotStopping)
        {
            _hasMember = true;
            _saver.Load(Start);
        }
        else
        {
            Step();
        }
    }

    public override void Tick() => Advance();

    public override void RanOutOfTime()
    {
        if (_work.IsRunning)
        {
            JobLog.OutlivesMember(_logger, Job.Name);
        }
    }

    public override void Stop()
    {
        // R22.6: this is judged last, because members that stop together still see each other when their runs are cancelled.
        if (
            _cancelledByStop is { } time
            && _setup.Options.LastRunFile is null
            && View.Snapshot is { Members.Count: 0 }
        )
        {
            JobLog.NotRepeated(_logger, Job.Name, time);
        }

        Effects.Defer(_stopped.SetResult);
        End();
    }

    protected override void Withdraw()
    {
        Turns?.Stop();
        Step();
    }

    bool IJobEffects.HidesErrors => Member.IsInsider is not null;

    void IJobEffects.Begin(JobRun run)
    {
        _work.Begin(run, Turns!.UsesLease ? Lease : null, RunEnded);
    }

    void IJobEffects.Cancel() => _work.Cancel();

    void IJobEffects.Count(JobRunRecord run)
    {
        _metrics!.Ended(run);
        _cancelledByStop =
            IsMemberStopping && run.Outcome == JobOutcome.Cancelled ? run.Run.ScheduledAt : null;
    }

    void IJobEffects.KeepTrace(JobRunRecord run, Exception failure) =>
        Effects.Defer(() => FailureTraces.Of(Member).Add(Job.Name, run.Error!, failure));

    void IJobEffects.Hint(SwimHintKind kind, string? text)
    {
        _hints[kind] = text;
        Member.SetHint(kind, Job.Name, text);
    }

    void IJobEffects.LogWait(string reason, bool isError) => Jobs.WaitLog.Add(Job, _logger, reason, isError);

    void IJobEffects.EndWait(string reason) => Jobs.WaitLog.Withdraw(Job, reason);

    /// <summary>Writes the last run to the shared state. If the write fails, a later step tries again.</summary>
    void IJobEffects.Share(string key, RunMark lastRun, bool isOwn)
    {
        // A last run that is not this member's own waits for the sync, because it must not replace a later run that has not arrived yet.
        if ((key, lastRun) != _sharing && (isOwn || View is { Phase: MemberPhase.Joined, AwaitsSync: false }))
        {
            _sharing = (key, lastRun);
            TrackWrite(Member.SetStateAsync(key, Encoding.UTF8.GetBytes($"{lastRun}")), Shared);
        }

        void Shared(Exception? failure)
        {
            _sharing = _sharing == (key, lastRun) ? null : _sharing;

            if (failure is not null && isOwn)
            {
                JobLog.NotShared(_logger, Job.Name, failure.Message);
            }
        }
    }

    void IJobEffects.Publish(string key, byte[] state) => TrackWrite(Member.SetStateAsync(key, state), null);

    void IJobEffects.Save(RunMark lastRun, AppliedSchedule? schedule) => _saver.Save(lastRun, schedule);

    private void Start(SavedRun saved)
    {
        if (Stage != StopStage.NotStopping)
        {
            return;
        }

        _metrics = new JobMetrics(Member.Meter, Job.Name);
        var options = _setup.Options;
        var settings = options.RunOnEachSide ? null : options.LeaseSettingsOf(Job);
        (Lease, _obstacle) = View.HasChannels
            ? Jobs.Add(this, settings, _setup.Clock)
            : (
                null,
                settings is null
                    ? null
                    : "A lease needs messages, which the wire protocol of foca does not carry. Set RunOnEachSide"
            );
        Lease?.Changed += LeaseChanged;
        Lease?.Founded += Founded;
        Crashes = Lease is null ? null : CreateCrashGuard(Lease);
        Turns = new JobTurns(Job, options, saved, Lease, this, _logger);
        Jobs.List(this);
        Step();
    }

    /// <summary>Takes a step because something has happened.</summary>
    private void Step()
    {
        _eventAt = Effects.AwakeNow;
        Advance();
    }

    private void Advance()
    {
        if (Turns is not null && Stage <= StopStage.Stopping)
        {
            var now = Effects.AwakeNow;
            var wait = Turns.Step(JobView with { Calm = TimeSpan.FromTicks(now - _eventAt) });
            (_metrics!.IsHolder, _metrics.IsWaiting) = (Turns.IsHolder, Turns.IsStuck);

            if (Turns.IsHolder)
            {
                Jobs.WaitLog.Forget(Job);
            }

            ReportFoundingOnceServing();

            Jobs.SpreadHint.Note(this, Turns.CouldSpread);
            DueAt = AwakeTime.Min(now + wait?.Ticks ?? AwakeTime.Never, _work.WithdrawIfStarved()).Ticks;
        }

        EndIfDone();
    }

    private void RunEnded(RunEnd end)
    {
        if (end.HasLostLease)
        {
            Turns!.LoseTurn();
        }

        Turns!.Ended(end, JobView);
        Step();
    }

    private void TrackWrite(Task writing, Action<Exception?>? written)
    {
        _writes++;
        Effects.When(writing, failure =>
        {
            _writes--;
            written?.Invoke(failure);
            EndIfDone();
        });
    }

    protected override void Close()
    {
        Lease?.Changed -= LeaseChanged;
        Lease?.Founded -= Founded;
        Lease?.Close();
        Jobs.Remove(this);
        Jobs.WaitLog.Forget(Job);
        _metrics?.Stop();
    }

    /// <summary>Handles a change of the lease. The method runs on any thread, under the lock of the lease's keeper.</summary>
    private void LeaseChanged(LeaseStatus status)
    {
        _work.OnLeaseChanged(status);
        Effects.Post(Step);
    }

    private CrashGuard CreateCrashGuard(Lease lease) =>
        new(
            Effects,
            lease,
            new CrashWaits(lease.Settings, Schedule is not null, _setup.Options.WaitAfterCrashes),
            (count, wait) => JobLog.KeepsCrashing(_logger, count, Job.Name, wait.TotalSeconds)
        );

    /// <summary>Handles a new electorate. The method runs on any thread, under the lock of the lease's keeper.</summary>
    private void Founded(Founding<NodeIdentity> founding)
    {
        if (Member.View.Permit.MayServe)
        {
            Report(founding);
        }
        else
        {
            Effects.Post(() => _unreported = founding);
        }
    }

    /// <summary>A member that waits for admission runs no job, so its electorate matters only if the member later runs the job under that lease.</summary>
    private void ReportFoundingOnceServing()
    {
        if (_unreported is { } founding && View.Permit.MayServe)
        {
            _unreported = null;

            if (Lease?.Status.Number is not null)
            {
                Report(founding);
            }
        }
    }

    private void Report(Founding<NodeIdentity> founding)
    {
        if (founding.Grounds.IsAlone)
        {
            JobLog.ContinuesAlone(_logger, Job.Name, founding.First.Members.Length);
        }
        else if (founding.Grounds is Grounds<NodeIdentity>.WithoutRemoved { removed: var removed })
        {
            var names = string.Join(", ", removed.Take(5).Select(Member.View.NameOf));
            JobLog.ContinuesWithoutRemoved(_logger, Job.Name, names);
        }
    }
}
