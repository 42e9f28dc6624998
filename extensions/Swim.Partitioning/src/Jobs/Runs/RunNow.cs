using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Finds the member that holds a job, and has it run the job.</summary>
internal sealed class RunNow(JobCalls calls)
{
    // How long a request waits for a holder. The time lets a lease with the default options pass on after the loss of its holder.
    private static readonly TimeSpan MaxWaitForHolder = TimeSpan.FromSeconds(30);

    // How long a request waits for an unknown job. Within this time, a job that has just been started is known to all members.
    private static readonly TimeSpan MaxWaitForJob = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(50);

    /// <inheritdoc cref="ClusterJob.RunNowAsync"/>
    public static async Task<JobRunRecord> RunAsync(ISwimCluster cluster, string name, CancellationToken stop)
    {
        await cluster.WaitForTagsAsync(stop).ConfigureAwait(false);
        var calls = new JobCalls(cluster, MemberJobs.Of(cluster), name);
        calls.ThrowIfLeader("run");
        var search = new RunNow(calls);
        var began = TimeProvider.System.GetTimestamp();

        // The interval grows, because each round calls all members that have jobs. The wait is in real time, so that a test's clock need not advance.
        for (var backoff = AskInterval; ; backoff = backoff < AskTimeout / 4 ? 2 * backoff : backoff)
        {
            // The last attempt begins after the limit, so that a pause of this process does not use the time up.
            var waited = TimeProvider.System.GetElapsedTime(began);
            var reply = await search.TryAsync(stop).ConfigureAwait(false);

            if (reply?.Run is { } run)
            {
                return run;
            }

            if (waited >= (reply is null ? MaxWaitForJob : MaxWaitForHolder))
            {
                throw reply is null
                    ? calls.NoSuchJob()
                    : new InvalidOperationException(
                        $"No member can run the job {name} now: {reply.Refusal}."
                    );
            }

            await Task.Delay(backoff, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Finds a member that could run the job, and asks only that member for a run. Returns null if no member has the job.</summary>
    private async Task<RunNowReply?> TryAsync(CancellationToken stop)
    {
        var question = calls.Question();
        var members = calls.Members();
        var answers = await Task.WhenAll(members.Select(member => TryAskAsync(member, question, stop)))
            .ConfigureAwait(false);
        var holder = Array.FindIndex(answers, answer => answer is { Refusal: null });

        return holder < 0
            ? answers.FirstOrDefault(answer => answer is not null)
            : await calls
                .AskAsync(members[holder], question with { Runs = true }, TimeSpan.FromDays(1), stop)
                .ConfigureAwait(false);
    }

    private async Task<RunNowReply?> TryAskAsync(
        NodeIdentity member,
        RunNowRequest question,
        CancellationToken stop
    )
    {
        try
        {
            return await calls.AskAsync(member, question, AskTimeout, stop).ConfigureAwait(false);
        }
        catch (SwimMessageException exception)
        {
            return new RunNowReply(exception.Message.TrimEnd('.'), null);
        }
    }
}
