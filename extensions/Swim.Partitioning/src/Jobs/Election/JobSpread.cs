using System.Buffers.Binary;
using System.IO.Hashing;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.13: moves a job to the member with the highest rendezvous hash, so that jobs spread over the members. The election still goes by age, and only the
/// holder acts on the hash, so members with other options need not agree.
/// </summary>
internal sealed class JobSpread(LeaseId id, ClusterJobOptions options, Lease lease, JobRuns runs)
{
    // A member that has started within this time was probably started by the deployment that now stops another member.
    private static readonly TimeSpan NewcomerTime = TimeSpan.FromMinutes(1);

    private readonly Arrivals _arrivals = new();
    private readonly HashSet<NodeIdentity> _failing = [];
    private (long Number, TimeSpan Since) _turn;
    private bool _isPlaced;

    /// <summary>
    /// Returns the rendezvous hash of a lease and a member's address. A member that restarts at the same address therefore gets the same jobs.
    /// </summary>
    public static ulong FitOf(LeaseId lease, NodeIdentity member)
    {
        Span<byte> bytes = stackalloc byte[ExchangeCodec.IdSize + 18];
        ExchangeCodec.Write(bytes, lease);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[ExchangeCodec.IdSize..], member.AddressBits);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[^2..], (ushort)member.Port);
        return XxHash3.HashToUInt64(bytes);
    }

    /// <summary>Records since when each member has the job, and at which members the last run has failed. Every member calls this in each step.</summary>
    public void Update(JobView view)
    {
        _arrivals.Update(lease.Candidates, view.Elapsed);

        foreach (var run in runs.Recent)
        {
            if (run.Outcome is JobOutcome.Failed or JobOutcome.TimedOut)
            {
                _failing.Add(run.Member);
            }
            else if (run.Outcome == JobOutcome.Succeeded)
            {
                _failing.Remove(run.Member);
            }
        }

        // A member that is down for a while is still the same process when it returns.
        _failing.RemoveWhere(member =>
            view.Snapshot.StandingOf(member) is Standing.Left or Standing.Replaced
        );
    }

    /// <summary>The time until another member, or this holder, has lasted long enough for a move; null if all have.</summary>
    public TimeSpan? UntilNextLook(JobView view) =>
        _arrivals
            .Times.Append(_turn.Since)
            .Select(since => since + options.SettleTime - view.Elapsed)
            .Where(wait => wait > TimeSpan.Zero)
            .Min(wait => (TimeSpan?)wait);

    /// <summary>
    /// Moves the job to a better member if it may, between runs. Returns null if the job stays here, and otherwise the time until the next step.
    /// </summary>
    /// <param name="view">What the member knows.</param>
    /// <param name="number">This member's number as the holder.</param>
    /// <param name="isAskedFor">Whether a caller waits for a run at this member.</param>
    public TimeSpan? Move(JobView view, long number, bool isAskedFor)
    {
        if (number != _turn.Number)
        {
            _turn = (number, view.Elapsed);
            _isPlaced = lease.Succession == Succession.Given;
        }

        var self = view.Snapshot.Identity;
        var mayMove = !isAskedFor && !runs.HasAnnounced && runs.Failures == 0;

        if (mayMove && !_isPlaced && BestOf(FirstChoice(view), self) is { } first)
        {
            var wait = lease.TryMoveTo(first)
                ? Successions.MaxWait
                : Successions.WaitAfter(view.Elapsed - _turn.Since);

            if (wait is not null)
            {
                return wait;
            }
        }

        _isPlaced = true;
        var settledBy = view.Elapsed - options.SettleTime;

        // Only a job with a schedule moves later, because a job without a schedule would run once more at its next holder.
        return
            mayMove
            && options.Schedule is not null
            && _turn.Since <= settledBy
            && BestOf(
                lease.Staying.Where(member => member == self || _arrivals.HasArrivedBy(member, settledBy)),
                self
            )
                is { } best
            && lease.TryMoveTo(best)
            ? Successions.MaxWait
            : null;
    }

    /// <summary>
    /// Returns the members among which a new holder places the job. After an orderly stop these are the recently started members, if any, because a deployment
    /// has already replaced them.
    /// </summary>
    private NodeIdentity[] FirstChoice(JobView view)
    {
        var staying = lease.Staying;
        var earliest = (view.Now - NewcomerTime - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        var newcomers = Array.FindAll(staying, member => member.Generation >= earliest);
        return lease.Succession == Succession.AfterStop && newcomers.Length > 0 ? newcomers : staying;
    }

    /// <summary>Returns the member with the highest hash among those at which the job has not failed, or null if that is this member.</summary>
    private NodeIdentity? BestOf(IEnumerable<NodeIdentity> members, NodeIdentity self)
    {
        var best = members
            .Where(member => !_failing.Contains(member))
            .OrderByDescending(member => FitOf(id, member))
            .FirstOrDefault(self);
        return best == self ? null : best;
    }
}
