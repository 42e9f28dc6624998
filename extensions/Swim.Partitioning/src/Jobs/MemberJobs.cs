using System.Text.Json;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The jobs of one member. Any thread may use it.</summary>
internal sealed class MemberJobs(IMemberContext member)
{
    /// <summary>The name of the calls that ask for a run.</summary>
    public const string CallName = "swim:jobs";

    private readonly Lock _lock = new();
    private readonly HashSet<JobRunner> _runners = [];
    private ExtensionDriver<RunCalls>? _calls;

    public SpreadHint SpreadHint { get; } = new(member);

    public WaitLog WaitLog { get; } = new(member.StopClock);

    public JobRunner[] Runners
    {
        get
        {
            lock (_lock)
            {
                return [.. _runners];
            }
        }
    }

    public static MemberJobs Of(IMemberContext member) => member.GetOrAdd(own => new MemberJobs(own));

    public static MemberJobs Of(ISwimCluster cluster) => Of(cluster.GetContext());

    /// <summary>Whether a member has had a job, and so answers requests for runs.</summary>
    public static bool AreAt(MemberMetadata member) => member.Offer.Subscriptions.ContainsKey(CallName);

    /// <summary>Adds a job.</summary>
    /// <param name="settings">The settings of its lease; null if it wants none.</param>
    /// <returns>The job's lease, if it has one, and the reason, if any, why the member cannot announce the job.</returns>
    public (Lease? Lease, string? Obstacle) Add(JobRunner runner, LeaseSettings? settings, TimeProvider clock)
    {
        lock (_lock)
        {
            Lease? lease = null;
            var refusal = settings is null
                ? Refusal(() => member.AddCapability(runner.Job.TurnName))
                : Refusal(() => lease = MemberLeases.Of(member).Open(settings, clock));

            // If this is refused, the job still runs, but other members cannot ask for a run.
            Refusal(() =>
                _calls ??= member.Attach(effects => new RunCalls(effects, this), new TopicUse(CallName))
            );
            return (lease, refusal);
        }
    }

    /// <summary>Registers a job that is ready for requests and for the dashboard.</summary>
    public void List(JobRunner runner)
    {
        lock (_lock)
        {
            _runners.Add(runner);
        }

        if (member.Cluster is { } cluster)
        {
            cluster.GetPages().GetOrAdd(JobsPage.PageName, () => new JobsPage(cluster, this));
        }
    }

    public void Remove(JobRunner runner)
    {
        lock (_lock)
        {
            _runners.Remove(runner);
        }
    }

    /// <summary>Answers a request of this member or of another, with null if this member does not have the job.</summary>
    /// <param name="asker">The member that asks. It cannot control a job that differs from its own job of that name.</param>
    public void Answer(NodeIdentity asker, RunNowRequest request, Action<RunNowReply?> answered)
    {
        var snapshot = member.Snapshot!;
        var (own, other) = (snapshot.GetMetadata(snapshot.Identity), snapshot.GetMetadata(asker));
        var runner = Array.Find(Runners, one =>
            !one.Job.IsLeader
            && one.Job.Name == request.Name
            && (request.Kind ?? one.Job.Kind) == one.Job.Kind
            && one.Job.IsSameAt(own, other) != false
        );

        if (runner is null)
        {
            answered(null);
        }
        else if (request.Cancels)
        {
            runner.CancelRun(answered);
        }
        else
        {
            runner.Ask(request.Runs, answered);
        }
    }

    private static string? Refusal(Action addName)
    {
        try
        {
            addName();
            return null;
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            return exception.Message;
        }
    }

    /// <summary>Answers the members that ask for a run. A run continues if its caller no longer waits.</summary>
    private sealed class RunCalls(IExtensionEffects effects, MemberJobs jobs) : Extension(effects)
    {
        public override void Received(SwimMessage message)
        {
            if (
                message.Kind == SwimMessageKind.Call
                && !IsOutsider(message.Sender)
                && LeaseJson.Read(message.Payload.Span, JobJson.Default.RunNowRequest) is { } request
            )
            {
                jobs.Answer(message.Sender, request, Reply);
            }
            else
            {
                Reply(null);
            }

            void Reply(RunNowReply? reply) =>
                message.Reply(
                    reply is null
                        ? []
                        : JsonSerializer.SerializeToUtf8Bytes(reply, JobJson.Default.RunNowReply)
                );
        }

        // An outsider gets the answer of a member that lacks the job.
        private bool IsOutsider(NodeIdentity sender) =>
            Member.IsInsider?.Invoke((View.Snapshot?.GetMetadata(sender) ?? MemberMetadata.None).Tags)
            == false;
    }
}
