using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Chooses the log entries for the begin of a run, its cancellation, and a run that is held back.</summary>
internal sealed class RunLog(JobIdentity job, ILogger logger)
{
    private LatestRun? _loggedDoubt;

    public void Begins(JobRun run, int candidates, bool isNewJob)
    {
        if (job.IsLeader)
        {
            JobLog.Leads(logger, job.Name, run.HolderNumber);
        }
        else if (run.IsRequested)
        {
            JobLog.RequestedRunBegins(logger, job.Name);
        }
        else if (run.ScheduledAt is not { } time)
        {
            JobLog.Begins(logger, job.Name, candidates);
        }
        else if (run is { IsCatchUp: true, Attempt: 1 } && !isNewJob)
        {
            JobLog.CatchUpBegins(logger, job.Name, run.Attempt, time);
        }
        else
        {
            JobLog.RunBegins(logger, job.Name, run.Attempt, time);
        }
    }

    /// <param name="whyNotHolder">Why this member is not the holder; null if it is.</param>
    public void Cancelled(ActiveRun run, string? whyNotHolder)
    {
        var reason =
            run.IsCancelRequested ? "that was asked for"
            : run.Planned is null ? whyNotHolder!
            : "the member that takes it over runs it again, for a later time if one is due by then";

        if (job.IsLeader)
        {
            JobLog.NoLongerLeads(logger, job.Name, reason);
        }
        else
        {
            JobLog.Cancelled(logger, job.Name, reason);
        }
    }

    /// <summary>R22.6: logs once that a run is not repeated, because it may have succeeded at a member that is silent.</summary>
    public void InDoubt(LatestRun? inDoubt, JobView view)
    {
        if (inDoubt is not null && inDoubt != _loggedDoubt)
        {
            var member = view.Snapshot.Describe(inDoubt.Member);
            JobLog.RunInDoubt(logger, job.Name, inDoubt.ScheduledAt, member);
        }

        _loggedDoubt = inDoubt;
    }
}
