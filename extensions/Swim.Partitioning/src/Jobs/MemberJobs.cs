using System.Runtime.CompilerServices;
using System.Text.Json;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The jobs and leases of one member. It answers the members that ask for a run.</summary>
internal sealed class MemberJobs
{
    /// <summary>The name of the calls that ask for a run.</summary>
    public const string CallName = "swim:jobs";

    private static readonly ConditionalWeakTable<ISwimCluster, MemberJobs> OfCluster = [];

    private readonly Lock _lock = new();
    private readonly List<JobRunner> _runners = [];
    private readonly Dictionary<string, LeaseRunner> _leases = [];
    private readonly SwimNode? _node;
    private bool _answersCalls;

    private MemberJobs(SwimNode? node) => _node = node;

    /// <summary>The messenger of the member; null if it has no channels.</summary>
    public NodeMessenger? Messenger =>
        _node is ITraitsRequester { NodeOptions.Streams: true } ? (NodeMessenger)_node.Messenger : null;

    /// <summary>Why the member's address can reach none of its seeds; null if it may.</summary>
    public string? Misconfiguration => _node?.Misconfiguration;

    /// <summary>The member itself, also if the job was given a wrapper of it; null for a cluster that has no node.</summary>
    public SwimNode? Node => _node;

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

    /// <summary>Those of a member that has started.</summary>
    public static MemberJobs Of(ISwimCluster cluster)
    {
        var node = cluster is SwimNode or SwimService
            ? SwimService.NodeOf(cluster)
            : RunningNodes.Find(cluster.Identity);
        return OfCluster.GetValue(node ?? cluster, _ => new MemberJobs(node));
    }

    /// <summary>Whether a member has had a job, and so answers requests for runs.</summary>
    public static bool AreAt(MemberMetadata member) => member.Offer.Subscriptions.ContainsKey(CallName);

    /// <summary>Adds a job.</summary>
    /// <param name="runner">The job.</param>
    /// <param name="settings">The settings of its lease; null if it wants none.</param>
    /// <param name="clock">Its clock.</param>
    /// <param name="use">Is called with the lease, or with null if the job has none. It must make it used before another job can drop it.</param>
    /// <returns>Why the member cannot tell the others that it runs the job without a lease; null if it can, or need not.</returns>
    /// <exception cref="SwimMessageException">The member has too many names for another lease. <paramref name="use"/> has not been called.</exception>
    public string? Add(
        JobRunner runner,
        LeaseSettings? settings,
        TimeProvider clock,
        Action<LeaseRunner?> use
    )
    {
        lock (_lock)
        {
            DropUnusedLeases();
            LeaseRunner? lease = null;
            var refusal = Messenger is null ? "This member has no channels. Turn Streams on." : null;

            if (Messenger is { } messenger)
            {
                lease = settings is null ? null : LeaseWith(settings, clock);
                refusal = lease is null
                    ? Refusal(() => messenger.AddReservedCapability(runner.Job.TurnName))
                    : null;

                // If this is refused, the job still runs, but other members cannot ask for a run.
                Refusal(() => AnswerCalls(messenger));
            }

            use(lease);
            _runners.Add(runner);
            return refusal;
        }
    }

    public void Remove(JobRunner runner)
    {
        lock (_lock)
        {
            _runners.Remove(runner);
            DropUnusedLeases();
        }
    }

    /// <summary>Answers a request of this member or of another. It returns null if this member does not have the job.</summary>
    public async Task<RunNowReply?> AnswerAsync(RunNowRequest request, CancellationToken stop) =>
        Array.Find(
            Runners,
            one =>
                !one.Job.IsLeader
                && one.Job.Name == request.Name
                && (request.Kind ?? one.Job.Kind) == one.Job.Kind
        )
            is { } runner
            ? await runner.AskAsync(request.Runs).WaitAsync(stop).ConfigureAwait(false)
            : null;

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

    private LeaseRunner LeaseWith(LeaseSettings settings, TimeProvider clock)
    {
        if (_leases.TryGetValue(settings.Name, out var lease))
        {
            lease.Lease.Reconfigure(settings);
            return lease;
        }

        lease = new LeaseRunner(_node!, settings, clock);
        _leases[settings.Name] = lease;
        _node!.BeforeFarewell ??= HandOverAsync;
        return lease;
    }

    private Task HandOverAsync(CancellationToken limit)
    {
        lock (_lock)
        {
            return Task.WhenAll(_leases.Values.Select(lease => lease.HandOverAsync(limit)));
        }
    }

    private void AnswerCalls(NodeMessenger messenger)
    {
        if (!_answersCalls)
        {
            _ = AnswerCallsAsync(messenger.SubscribeReserved(CallName));
            _answersCalls = true;
            _ = _node!.Completion.ContinueWith(_ => DropLeases(), TaskScheduler.Default);
        }
    }

    private void DropLeases()
    {
        lock (_lock)
        {
            _leases.Values.ToList().ForEach(lease => lease.Dispose());
            _leases.Clear();
        }
    }

    private void DropUnusedLeases()
    {
        foreach (var (name, lease) in _leases)
        {
            if (lease.Lease.IsUnused)
            {
                lease.Dispose();
                _leases.Remove(name);
            }
        }
    }

    private async Task AnswerCallsAsync(ISwimSubscription subscription)
    {
        await foreach (var call in subscription.ConfigureAwait(false))
        {
            _ = ReplyAsync(call);
        }
    }

    private async Task ReplyAsync(SwimMessage call)
    {
        try
        {
            var request =
                call.Kind == SwimMessageKind.Call
                    ? LeaseJson.Read(call.Payload.Span, JobJson.Default.RunNowRequest)
                    : null;
            var reply = request is null
                ? null
                : await AnswerAsync(request, call.CallAborted).ConfigureAwait(false);
            call.Reply(
                reply is null ? [] : JsonSerializer.SerializeToUtf8Bytes(reply, JobJson.Default.RunNowReply)
            );
        }
        catch (OperationCanceledException)
        {
            // The caller no longer waits. The run continues.
        }
    }
}
