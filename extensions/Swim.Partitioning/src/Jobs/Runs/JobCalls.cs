using System.Text.Json;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Asks the members about one job, for a caller that wants to run it or to cancel its run.</summary>
internal sealed class JobCalls(ISwimCluster cluster, MemberJobs jobs, string name)
{
    /// <summary>What to tell a caller that has named an unknown job at a member with these jobs.</summary>
    public static string AdviceFor(string[] own) =>
        own.Length switch
        {
            0 => "Start a member that has it",
            <= 2 * JobListing.MaxNamed => $"The jobs of this member are {string.Join(", ", own)}",
            _ =>
                $"This member has {own.Length} jobs, such as {string.Join(", ", own[..JobListing.MaxNamed])}. The dashboard and swim jobs find a job by a part of its name",
        };

    /// <summary>The request that only asks whether a member could run the job.</summary>
    public RunNowRequest Question() =>
        new(name, Array.Find(jobs.Runners, runner => runner.Job.Name == name)?.Job.Kind, Runs: false);

    /// <summary>This member, and the others that have jobs.</summary>
    public NodeIdentity[] Members()
    {
        var snapshot = cluster.Snapshot;
        return
        [
            snapshot.Identity,
            .. from member in snapshot.Members
            where MemberJobs.AreAt(snapshot.GetMetadata(member.Identity))
            select member.Identity,
        ];
    }

    public void ThrowIfLeader(string verb)
    {
        if (jobs.Runners.Any(runner => runner.Job.IsLeader && runner.Job.Name == name))
        {
            throw new ArgumentException(
                $"'{name}' is a leader and not a job, so it cannot be {verb}. Use IClusterLeader to wait for the leadership."
            );
        }
    }

    public async Task<RunNowReply?> AskAsync(
        NodeIdentity member,
        RunNowRequest request,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        if (member == cluster.Identity)
        {
            var answer = new TaskCompletionSource<RunNowReply?>();
            jobs.Answer(member, request, answer.SetResult);
            return await answer.Task.WaitAsync(stop).ConfigureAwait(false);
        }

        var bytes = JsonSerializer.SerializeToUtf8Bytes(request, JobJson.Default.RunNowRequest);
        var reply = await cluster
            .GetContext()
            .CallAsync(member, MemberJobs.CallName, bytes, timeout, stop)
            .ConfigureAwait(false);
        return LeaseJson.Read(reply.Span, JobJson.Default.RunNowReply);
    }

    public ArgumentException NoSuchJob()
    {
        var advice = AdviceFor([.. from one in jobs.Runners where !one.Job.IsLeader select one.Job.Name]);
        return new ArgumentException($"No member has a job named '{name}'. {advice}.");
    }
}
