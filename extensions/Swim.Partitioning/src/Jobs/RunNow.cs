using System.Text.Json;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Finds the member whose turn a job is, and has it run the job.</summary>
internal sealed class RunNow(ISwimCluster cluster, MemberJobs jobs, string name)
{
    // Long enough for a lease with the default options to pass on after the loss of its holder.
    private static readonly TimeSpan MaxWaitForTurn = TimeSpan.FromSeconds(30);

    // Within this time a job that has just been started is known to all.
    private static readonly TimeSpan MaxWaitForJob = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskPause = TimeSpan.FromMilliseconds(50);

    /// <inheritdoc cref="ClusterJob.RunNowAsync"/>
    public static async Task<JobRunRecord> RunAsync(ISwimCluster cluster, string name, CancellationToken stop)
    {
        await cluster.WaitWhileJoiningAsync(stop).ConfigureAwait(false);
        var search = new RunNow(cluster, MemberJobs.Of(cluster), name);
        search.ThrowIfLeader();
        var began = TimeProvider.System.GetTimestamp();

        // The pause grows, because each round calls all members that have jobs. It is in real time, so that a test's clock need not advance.
        for (var pause = AskPause; ; pause = pause < AskTimeout / 4 ? 2 * pause : pause)
        {
            // The last attempt begins after the limit, so that a pause of this process does not use the time up.
            var waited = TimeProvider.System.GetElapsedTime(began);
            var reply = await search.TryAsync(stop).ConfigureAwait(false);

            if (reply?.Run is { } run)
            {
                return run;
            }

            if (waited >= (reply is null ? MaxWaitForJob : MaxWaitForTurn))
            {
                throw reply is null
                    ? search.NoSuchJob()
                    : new InvalidOperationException(
                        $"No member can run the job {name} now: {reply.Refusal}."
                    );
            }

            await Task.Delay(pause, stop).ConfigureAwait(false);
        }
    }

    /// <summary>What to tell a caller that has named an unknown job at a member with these jobs.</summary>
    public static string AdviceFor(string[] own) =>
        own.Length switch
        {
            0 => "Start a member that has it",
            <= 2 * JobListing.MaxNamed => $"The jobs of this member are {string.Join(", ", own)}",
            _ =>
                $"This member has {own.Length} jobs, such as {string.Join(", ", own[..JobListing.MaxNamed])}. The dashboard and swim jobs find a job by a part of its name",
        };

    private void ThrowIfLeader()
    {
        if (jobs.Runners.Any(runner => runner.Job.IsLeader && runner.Job.Name == name))
        {
            throw new ArgumentException(
                $"'{name}' is a leader and not a job, so it cannot be run. Use IClusterLeader to wait for the leadership."
            );
        }
    }

    /// <summary>Asks first who could run it, so that no two members are asked for a run. Returns null if no member has the job.</summary>
    private async Task<RunNowReply?> TryAsync(CancellationToken stop)
    {
        var kind = Array.Find(jobs.Runners, runner => runner.Job.Name == name)?.Job.Kind;
        var question = new RunNowRequest(name, kind, Runs: false);
        var snapshot = cluster.Snapshot;
        NodeIdentity[] members =
        [
            snapshot.Identity,
            .. from member in snapshot.Members
            where jobs.HasPort
            where MemberJobs.AreAt(snapshot.GetMetadata(member.Identity))
            select member.Identity,
        ];

        var answers = await Task.WhenAll(members.Select(member => TryAskAsync(member, question, stop)))
            .ConfigureAwait(false);
        var holder = Array.FindIndex(answers, answer => answer is { Refusal: null });

        return holder < 0
            ? answers.FirstOrDefault(answer => answer is not null)
            : await AskAsync(members[holder], question with { Runs = true }, TimeSpan.FromDays(1), stop)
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
            return await AskAsync(member, question, AskTimeout, stop).ConfigureAwait(false);
        }
        catch (SwimMessageException exception)
        {
            return new RunNowReply(exception.Message.TrimEnd('.'), null);
        }
    }

    private async Task<RunNowReply?> AskAsync(
        NodeIdentity member,
        RunNowRequest request,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        if (member == cluster.Identity)
        {
            var answer = new TaskCompletionSource<RunNowReply?>();
            jobs.Answer(request, answer.SetResult);
            return await answer.Task.WaitAsync(stop).ConfigureAwait(false);
        }

        var bytes = JsonSerializer.SerializeToUtf8Bytes(request, JobJson.Default.RunNowRequest);
        var reply = await cluster
            .GetContext()
            .CallAsync(member, MemberJobs.CallName, bytes, timeout, stop)
            .ConfigureAwait(false);
        return LeaseJson.Read(reply.Span, JobJson.Default.RunNowReply);
    }

    private ArgumentException NoSuchJob()
    {
        var advice = AdviceFor([.. from one in jobs.Runners where !one.Job.IsLeader select one.Job.Name]);

        return new ArgumentException(
            !jobs.HasPort
                ? $"This member has no job named '{name}', and cannot ask the others. Turn Streams on, or ask at the member that runs it."
                : $"No member has a job named '{name}'. {advice}."
        );
    }
}
