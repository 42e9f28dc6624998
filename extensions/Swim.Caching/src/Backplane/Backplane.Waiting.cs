using Swim.Host;

namespace Swim.Caching;

/// <content>R21.5: waits until all other instances have applied the removals that this one has sent, or can no longer serve old values.</content>
internal sealed partial class Backplane
{
    private readonly HashSet<InstanceWait> _waits = [];

    // When each instance was lost that may still be running. It may only be paused, and trusts its memory for MaxStaleTime.
    private readonly Dictionary<NodeIdentity, long> _lostAt = [];
    private long _quietUntil;

    /// <summary>Completes within <see cref="ClusterCacheOptions.MaxStaleTime"/> and one step, with false if an instance has not confirmed.</summary>
    public Task<bool> WaitForInstancesAsync()
    {
        lock (_lock)
        {
            // Nothing would end a wait before the host starts, or after it has stopped.
            if (_world?.Snapshot is null || _isStopped)
            {
                return Task.FromResult(false);
            }

            _trust.Advance();
            var wait = new InstanceWait(Now + options.MaxStaleTime.Ticks);
            _waits.Add(wait);
            Check(wait);
            return wait.Ended.Task;
        }
    }

    private async ValueTask<bool> WaitAsync(Task? room, CancellationToken cancellationToken)
    {
        if (room is not null)
        {
            await room.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return !options.WaitForAllInstances
            || await WaitForInstancesAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The call follows the caller's removals in the queue, so those have been applied when it is read.</summary>
    private async Task ConfirmAsync(SwimMessage call)
    {
        await _cache
            .Applied.WaitAsync(call.CallAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        call.Reply(ReadOnlyMemory<byte>.Empty);
    }

    private void CheckWaits()
    {
        foreach (var (instance, at) in _lostAt)
        {
            if (Now - at >= options.MaxStaleTime.Ticks)
            {
                _lostAt.Remove(instance);
            }
        }

        foreach (var wait in _waits.Count == 0 ? [] : _waits.ToList())
        {
            Check(wait);
        }
    }

    private void Check(InstanceWait wait)
    {
        if (wait.Open is null && _isReady)
        {
            Ask(wait);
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

    private void Ask(InstanceWait wait)
    {
        // The call to this instance itself follows any mark in its queue, for an instance that is no longer among the others.
        var others = World.HasChannels ? [.. Others, World.Snapshot!.Identity] : Others;
        wait.Asked = others;
        wait.Open = [.. others];

        foreach (var other in others)
        {
            World.Call(other, CacheMessages.Confirm, options.MaxStaleTime, result => Answered(other, result));
        }

        void Answered(NodeIdentity other, CallResult result)
        {
            lock (_lock)
            {
                if ((result.Reply is not null || result.HasStopped) && wait.Open.Remove(other))
                {
                    _trust.Advance();
                    Check(wait);
                }
            }
        }
    }

    private void StopWaitingFor(NodeIdentity instance)
    {
        _lostAt.Remove(instance);

        foreach (var wait in _waits)
        {
            wait.Open?.Remove(instance);
        }

        CheckWaits();
    }

    private void LogUnconfirmed(InstanceWait wait)
    {
        if (wait.Open is { Count: > 0 } open && Now >= _quietUntil)
        {
            _quietUntil = Now + TimeSpan.TicksPerMinute;
            CacheLog.NotConfirmed(logger, topic, NameOf(open.First()));
        }
    }

    private void EndWaits()
    {
        foreach (var wait in _waits.ToList())
        {
            End(wait, isConfirmed: false);
        }
    }

    private void End(InstanceWait wait, bool isConfirmed)
    {
        _waits.Remove(wait);
        wait.Ended.TrySetResult(isConfirmed);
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
