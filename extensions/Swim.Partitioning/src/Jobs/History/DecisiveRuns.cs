using System.Collections.Concurrent;
using System.IO.Hashing;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Keeps the few recent runs of each job that decide its status, so that the dashboard and the health check parse only the states that have
/// changed. Any thread may use it.
/// </summary>
internal sealed class DecisiveRuns
{
    // The cache keeps a hash of each state, because keeping the bytes would keep replaced states in memory.
    private readonly ConcurrentDictionary<string, (ulong Hash, JobRunRecord[] Runs)> _known = [];

    public static DecisiveRuns Of(IMemberContext member) => member.GetOrAdd(_ => new DecisiveRuns());

    /// <summary>The runs of a job, the latest last.</summary>
    public JobRunRecord[] In(SwimSnapshot<NodeIdentity> snapshot, string keyName) =>
        In(snapshot, JobState.KeyOf(keyName), JobState.BytesIn(snapshot, keyName).Span);

    /// <summary>The runs in the state with that key, the latest last.</summary>
    public JobRunRecord[] In(SwimSnapshot<NodeIdentity> snapshot, string key, ReadOnlySpan<byte> state)
    {
        if (state.IsEmpty)
        {
            return [];
        }

        var hash = XxHash3.HashToUInt64(state);

        if (!_known.TryGetValue(key, out var known) || known.Hash != hash)
        {
            _known[key] = known = (hash, Choose(JobState.Read(state)?.Runs ?? []));
        }

        return ClusterJob.AsSeenIn(snapshot, known.Runs);
    }

    /// <summary>Parses all states that have changed.</summary>
    public void Refresh(SwimSnapshot<NodeIdentity> snapshot)
    {
        Prune(snapshot);

        foreach (var state in JobState.AllIn(snapshot))
        {
            In(snapshot, state.Key, state.Content.Span);
        }
    }

    /// <summary>Forgets the jobs whose states have been removed.</summary>
    public void Prune(SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_known.Count > snapshot.StateCount)
        {
            foreach (var key in _known.Keys.Where(key => !snapshot.TryGetState(key, out _)))
            {
                _known.TryRemove(key, out _);
            }
        }
    }

    private static JobRunRecord[] Choose(JobRunRecord[] runs)
    {
        JobRunRecord?[] decisive =
        [
            runs.LastOrDefault(),
            JobStatus.LastEndedOf(runs),
            runs.LastOrDefault(run => run.Run.ScheduledAt is not null),
            runs.Where(run => run.Outcome == JobOutcome.Succeeded).MaxBy(run => run.Duration),
        ];
        return Array.FindAll(runs, run => Array.Exists(decisive, one => ReferenceEquals(one, run)));
    }
}
