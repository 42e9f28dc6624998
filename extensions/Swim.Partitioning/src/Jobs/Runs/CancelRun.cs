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

            if (answers[^1].Reply is { AcknowledgesCancel: true, Run: { } run })
            {
                return run;
            }
        }

        if (answers.Exists(one => one.Reply is { AcknowledgesCancel: true, Refusal: null }))
        {
            return null;
        }

        var earlier = answers
            .Where(one => one.Reply is { AcknowledgesCancel: false })
            .MaxBy(one => one.Reply!.Refusal is null);

        if (earlier is not null)
        {
            throw new InvalidOperationException(
                $"The job {name} may be running at {PageMember.Of(cluster.Snapshot, earlier.Member)}, whose release cannot cancel a run. Upgrade or restart that member."
            );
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
            return new(
                member,
                await calls.AskAsync(member, request, AskTimeout, stop).ConfigureAwait(false),
                null
            );
        }
        catch (SwimMessageException exception)
        {
            return new(member, null, exception);
        }
    }

    private sealed record Answer(NodeIdentity Member, RunNowReply? Reply, SwimMessageException? Failure);
}
