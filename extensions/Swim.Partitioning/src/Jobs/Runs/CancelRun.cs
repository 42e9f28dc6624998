using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Cancels the run of a job at any member. All members are asked, because a run that ignores its token may continue at a former holder.</summary>
internal static class CancelRun
{
    private static readonly TimeSpan AskTimeout = ActiveRun.CancelTime + TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="ClusterJob.CancelRunAsync"/>
    public static async Task<JobRunRecord?> RunAsync(
        ISwimCluster cluster,
        string name,
        CancellationToken stop
    )
    {
        await cluster.WaitForTagsAsync(stop).ConfigureAwait(false);
        var calls = new JobCalls(cluster, MemberJobs.Of(cluster), name);
        calls.ThrowIfLeader("cancelled");
        var request = calls.Question() with { Cancels = true };
        var asking = Array.ConvertAll(calls.Members(), member => AskAsync(calls, member, request, stop));
        List<Answer> answers = [];

        // A silent member does not hold up the answer of the one that had the run.
        await foreach (var answered in Task.WhenEach(asking).WithCancellation(stop).ConfigureAwait(false))
        {
            answers.Add(await answered.WaitAsync(stop).ConfigureAwait(false));

            if (answers[^1].Reply is { Run: { } run })
            {
                return run;
            }
        }

        if (answers.Exists(one => one.Reply is { Refusal: null }))
        {
            return null;
        }

        return answers.Find(one => one.Failure is not null) is { } silent ? throw silent.Failure!
            : answers.TrueForAll(one => one.Reply is null) ? throw calls.NoSuchJob()
            : null;
    }

    private static async Task<Answer> AskAsync(
        JobCalls calls,
        NodeIdentity member,
        RunNowRequest request,
        CancellationToken stop
    )
    {
        try
        {
            return new(await calls.AskAsync(member, request, AskTimeout, stop).ConfigureAwait(false), null);
        }
        catch (SwimMessageException exception)
        {
            return new(null, exception);
        }
    }

    private sealed record Answer(RunNowReply? Reply, SwimMessageException? Failure);
}
