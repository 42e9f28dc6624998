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
    public JobRunRecord[] In(SwimSnapshot<NodeIdentity> snapshot, string keyName)
    {
        var state = JobState.BytesIn(snapshot, keyName).Span;

        if (state.IsEmpty)
        {
            return [];
        }

        var hash = XxHash3.HashToUInt64(state);

        if (!_known.TryGetValue(keyName, out var known) || known.Hash != hash)
        {
            _known[keyName] = known = (hash, Choose(JobState.Read(state)?.Runs ?? []));
        }

        return ClusterJob.AsSeenIn(snapshot, known.Runs);
    }

    /// <summary>The names in the keys of all states that may hold runs.</summary>
    public static IEnumerable<string> KeyNamesIn(SwimSnapshot<NodeIdentity> snapshot)
    {
        var prefix = JobState.KeyOf("");

        return from state in snapshot.States
            where state.Key.StartsWith(prefix, StringComparison.Ordinal)
            select state.Key[prefix.Length..];
    }

    /// <summary>Parses all states that have changed.</summary>
    public void Refresh(SwimSnapshot<NodeIdentity> snapshot)
    {
        Prune(snapshot);

        foreach (var keyName in KeyNamesIn(snapshot))
        {
            In(snapshot, keyName);
        }
    }

    /// <summary>Forgets the jobs whose states have been removed.</summary>
    public void Prune(SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_known.Count > snapshot.StateCount)
        {
            foreach (var key in _known.Keys.Where(key => JobState.BytesIn(snapshot, key).IsEmpty))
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
