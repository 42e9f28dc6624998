using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Decides when a <see cref="FormerRepository"/> is read and written. The instances that have such a repository subscribe to a topic without
/// messages, only to learn which of them is the oldest. Only the oldest instance writes the ring's missing entries.
/// </summary>
internal sealed class KeyMirror(IExtensionEffects effects, KeyRingReplica replica, FormerRepository former)
    : Extension(effects)
{
    // The delay before the writer is chosen, because instances that start together need time to learn of each other.
    private static readonly TimeSpan MeetingTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly TaskCompletionSource _firstCopy = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private long? _metAt;
    private long _readAt;
    private int? _writtenVersion;
    private bool _isFollowing;
    private bool _isSyncing;
    private bool _isStopped;

    /// <summary>
    /// Completes when this instance has first tried to write to the repository, or has left the writing to an older instance. Any thread may read it.
    /// </summary>
    public Task FirstCopy => _firstCopy.Task;

    public static KeyMirror Attach(
        IMemberContext member,
        string application,
        KeyRingReplica replica,
        FormerRepository former
    ) =>
        member
            .Attach(
                effects => new KeyMirror(effects, replica, former),
                new TopicUse($"swim:key-mirror.{KeyRingEntry.HashOf(application)}"),
                member.StopClock
            )
            .Shared;

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        if (!_isFollowing)
        {
            _isFollowing = true;
            WatchRing();
        }

        Proceed();
    }

    public override void Tick() => Proceed();

    public override void Stop()
    {
        _isStopped = true;
        Pool.Complete(_firstCopy);
    }

    private void WatchRing() => Effects.When(replica.Changed, _ =>
        {
            WatchRing();
            Proceed();
        });

    private void Proceed()
    {
        if (_isStopped || _isSyncing)
        {
            return;
        }

        _metAt ??= Topic.IsReady ? Now.Ticks + MeetingTime.Ticks : null;
        var hasMet = Now.Ticks >= _metAt;
        var writes = hasMet && !Topic.Receivers.Any(peer => peer.IsOlderThan(View.Snapshot!.Identity));

        if (hasMet && (!writes || _writtenVersion is not null))
        {
            Pool.Complete(_firstCopy);
        }

        if (Now.Ticks >= _readAt || (writes && _writtenVersion != replica.Version))
        {
            Sync(writes);
        }
        else
        {
            DueAt = hasMet ? _readAt : Math.Min(_readAt, _metAt ?? MemberClock.Never);
        }
    }

    /// <summary>Begins to sync the repository. A sync that fails is repeated after <see cref="Period"/>.</summary>
    private void Sync(bool writes)
    {
        var version = replica.Version;
        _isSyncing = true;
        Effects.Begin(() => former.SyncAsync(writes), Ended);

        void Ended(Exception? failure)
        {
            _isSyncing = false;
            _writtenVersion = writes ? version : null;
            _readAt = Now.Ticks + Period.Ticks;
            Proceed();
        }
    }
}
