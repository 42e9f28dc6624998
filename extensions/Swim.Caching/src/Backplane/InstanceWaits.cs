using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>R21.5: waits until all other instances have applied the removals that this instance has sent, or can no longer serve old values.</summary>
internal sealed class InstanceWaits(
    IExtensionEffects effects,
    CacheInstances instances,
    RemovalSender sender,
    ClusterCacheOptions options,
    ILogger logger
)
{
    // No new calls begin while this many are open. The messenger refuses calls beyond twice this number, whose waits would last for MaxStaleTime.
    private const int MaxCalls = 2048;

    private readonly ProcessEnds _ends = ProcessEnds.Of(effects.Member);
    private readonly HashSet<InstanceWait> _waits = [];

    // The waits that have made no calls yet. They all share the next calls, which follow all their removals.
    private readonly HashSet<InstanceWait> _unasked = [];

    // When each instance that may still be running stopped answering. Such an instance may only be paused, and trusts its memory for MaxStaleTime.
    private readonly Dictionary<NodeIdentity, long> _lostAt = [];
    private long _quietUntil;
    private int _calls;

    // The monotonic time, because a forward jump of the time of day must not shorten a wait for the expiry of another instance's memory.
    private long Now => effects.Now.Ticks;

    public Task<bool> BeginAsync()
    {
        var wait = new InstanceWait(Now + options.MaxStaleTime.Ticks);
        _waits.Add(wait);
        _unasked.Add(wait);
        Check(wait);
        effects.Member.TestHost?.NoteWait(wait.Ended.Task, "a cache's wait for all instances", isBrief: true);
        return wait.Ended.Task;
    }

    /// <summary>Records that an instance no longer answers, and has not left.</summary>
    public void Lost(NodeIdentity instance) => _lostAt[instance] = Now;

    public void CheckAll()
    {
        foreach (var (instance, at) in _lostAt)
        {
            if (Now - at >= options.MaxStaleTime.Ticks || HasEnded(instance))
            {
                _lostAt.Remove(instance);
            }
        }

        foreach (var wait in _waits.ToArray())
        {
            // A call can fail before the end of its receiver is certain, or before the witness has confirmed that end.
            wait.Open?.RemoveWhere(HasEnded);
            Check(wait);
        }
    }

    private bool HasEnded(NodeIdentity instance) =>
        _ends.HasEnded(instance, effects.Member.StateOf(instance));

    private void Check(InstanceWait wait)
    {
        if (_unasked.Count > 0 && sender.IsReady && _calls < MaxCalls)
        {
            Ask([.. _unasked]);
            _unasked.Clear();
        }

        if (wait.Open is { Count: 0 } && _lostAt.Keys.All(wait.Asked.Contains))
        {
            End(wait, isConfirmed: true);
        }
        else if (Now >= wait.Deadline)
        {
            LogUnconfirmed(wait);
            End(wait, isConfirmed: false);
        }
    }

    private void Ask(List<InstanceWait> waits)
    {
        // This instance also calls itself, so that the wait first sees any queued mark about an instance that is no longer among the others.
        List<NodeIdentity> others = [.. instances.Others, instances.Snapshot.Identity];
        HashSet<NodeIdentity> open = [.. others];
        waits.ForEach(wait => (wait.Asked, wait.Open) = (others, open));
        _calls += others.Count;

        foreach (var other in others)
        {
            effects.Call(other, CacheMessages.Confirm, options.MaxStaleTime, result =>
                Answered(other, result)
            );
        }

        void Answered(NodeIdentity other, CallEnd end)
        {
            _calls--;

            // An instance that has stopped serves nothing any more.
            var hasStopped =
                end.Failure is SwimMessageException { Error: MessageError.NoReceiver }
                || (
                    end.Failure is SwimMessageException { HasReceiverEnded: true } && _ends.BelievesEnd(other)
                );

            if ((end.Reply is not null || hasStopped) && open.Remove(other))
            {
                waits.ForEach(Check);
            }
        }
    }

    public void StopWaitingFor(NodeIdentity instance)
    {
        _lostAt.Remove(instance);

        foreach (var wait in _waits)
        {
            wait.Open?.Remove(instance);
        }

        CheckAll();
    }

    private void LogUnconfirmed(InstanceWait wait)
    {
        if (wait.Open is { Count: > 0 } open && Now >= _quietUntil)
        {
            _quietUntil = Now + TimeSpan.TicksPerMinute;
            CacheLog.NotConfirmed(logger, effects.Topic.Name, effects.View.NameOf(open.First()));
        }
    }

    public void EndAll()
    {
        foreach (var wait in _waits.ToList())
        {
            End(wait, isConfirmed: false);
        }
    }

    private void End(InstanceWait wait, bool isConfirmed)
    {
        _waits.Remove(wait);
        _unasked.Remove(wait);
        Pool.Complete(wait.Ended, isConfirmed);
    }

    private sealed class InstanceWait(long deadline)
    {
        public long Deadline => deadline;

        public List<NodeIdentity> Asked { get; set; } = [];

        /// <summary>The instances that have not confirmed; null until this instance knows whom to ask.</summary>
        public HashSet<NodeIdentity>? Open { get; set; }

        public TaskCompletionSource<bool> Ended { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
