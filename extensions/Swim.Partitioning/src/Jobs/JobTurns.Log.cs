using Swim.Host;

namespace Swim.Partitioning;

/// <content>Chooses the log entries for the begin of a run, its cancellation, and a run that is held back.</content>
internal sealed partial class JobTurns
{
    private LatestRun? _loggedDoubt;

    /// <summary>Programs that were written before jobs had leases may expect the job at the oldest member.</summary>
    private void LogIfNotOldest()
    {
        if (HasTurn && !_job.IsLeader && _lease?.IsOldest == false)
        {
            JobLog.NotAtOldest(_logger, _job.Name);
        }
    }

    private void LogBegin(JobRun run)
    {
        if (_job.IsLeader)
        {
            JobLog.Leads(_logger, _job.Name, run.HolderNumber);
        }
        else if (run.IsRequested)
        {
            JobLog.RequestedRunBegins(_logger, _job.Name);
        }
        else if (run.ScheduledAt is not { } time)
        {
            JobLog.Begins(_logger, _job.Name, _candidates);
        }
        else if (run.IsCatchUp)
        {
            JobLog.CatchUpBegins(_logger, _job.Name, run.Attempt, time);
        }
        else
        {
            JobLog.RunBegins(_logger, _job.Name, run.Attempt, time);
        }
    }

    private void LogCancellation(string reason)
    {
        if (_job.IsLeader)
        {
            JobLog.NoLongerLeads(_logger, _job.Name, reason);
        }
        else
        {
            JobLog.Cancelled(_logger, _job.Name, reason);
        }
    }

    /// <summary>R22.6: logs once that a run is not repeated, because it may have succeeded at a member that is silent.</summary>
    private void LogDoubt(LatestRun? inDoubt, JobView view)
    {
        if (inDoubt is not null && inDoubt != _loggedDoubt)
        {
            var member = new KnownNames(view.Snapshot).Describe(inDoubt.Member);
            JobLog.RunInDoubt(_logger, _job.Name, inDoubt.ScheduledAt, member);
        }

        _loggedDoubt = inDoubt;
    }
}
