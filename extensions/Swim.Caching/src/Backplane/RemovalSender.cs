using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>Sends the removals of this instance (R21.1). Any thread may send, without the keeper's lock. Only a failure takes that lock.</summary>
internal sealed class RemovalSender(IExtensionEffects effects, TrustedMemory memory, ILogger logger)
{
    // Callers wait only while more bytes than this are queued, so a paused instance does not delay requests, and a bulk removal still loses nothing.
    private const long MaxUnacceptedBytes = 8 * 1024 * 1024;

    // Limits the removals held before the host starts, which may be never, as in an import. Beyond the limit, one Removal.All replaces them.
    private const int MaxHeld = 100_000;

    private readonly TimeProvider _clock = effects.Member.Clock;
    private readonly MemberWitness _witness = MemberWitness.ForCacheOf(effects.Member);

    // The removals from before the start of the host; null from then on.
    private volatile List<Removal>? _held = [];
    private long _unacceptedBytes;
    private long _sentAtTimestamp;
    private volatile bool _hasSent;
    private volatile bool _isReady;
    private bool _hasChanged;
    private bool _hasLoggedLoss;
    private bool _warnsOfNextRemoval;

    /// <summary>Whether the member knows the other instances, and they know it.</summary>
    public bool IsReady
    {
        get => _isReady;
        set => _isReady = value;
    }

    /// <summary>Whether this instance has ever tried to send a removal.</summary>
    public bool HasSent => _hasSent;

    /// <summary>Whether the application has changed or removed an entry, also before the host's start. The announcement of a load does not count.</summary>
    public bool HasChanged => Volatile.Read(ref _hasChanged);

    public TimeSpan SinceLastSent => _clock.GetElapsedTime(Volatile.Read(ref _sentAtTimestamp));

    /// <summary>Whether removals wait for the member to start and join, or for room.</summary>
    public bool HasUnsent => Volatile.Read(ref _unacceptedBytes) > 0;

    /// <summary>Whether the others have yet to be told that they missed removals.</summary>
    public bool HasLostRemovals { get; private set; }

    /// <summary>Sends removals without waiting. If too many wait for room, it returns a task that callers should await if they can.</summary>
    public Task? Send(ReadOnlySpan<Removal> removals)
    {
        if (_warnsOfNextRemoval && Interlocked.Exchange(ref _warnsOfNextRemoval, false))
        {
            CacheLog.NotDelivered(logger, effects.Topic.Name, "they were made after its member had stopped");
        }

        if (
            !HasChanged
            && removals is [{ Kind: not RemovalKind.Copy }, ..]
            && !Interlocked.Exchange(ref _hasChanged, true)
        )
        {
            effects.Member.Owe(FindLoss);
        }

        _witness.CountRemoval();
        memory.Metrics.Sent(removals.Length);
        memory.History.Sent(removals.Length);
        return TryHold(removals) ? null : Publish(removals);
    }

    /// <summary>Sends the removals that were held. Is called when the host starts.</summary>
    public void Start()
    {
        if (_held is { } held)
        {
            lock (held)
            {
                _ = Publish(CollectionsMarshal.AsSpan(held));
                _held = null;
            }
        }
    }

    /// <summary>Makes the next removal log a warning, because the member has stopped and any further removal is lost.</summary>
    public void WarnOfNextRemoval() => Volatile.Write(ref _warnsOfNextRemoval, true);

    /// <summary>Notes that the removals so far have reached only other members that waited for admission, and not the cluster.</summary>
    public void NoteAdmittedLate() => HasLostRemovals |= HasChanged;

    public void ResendIfLost()
    {
        _hasLoggedLoss = HasLostRemovals || (_hasLoggedLoss && HasUnsent);

        if (HasLostRemovals && _isReady)
        {
            HasLostRemovals = false;
            _ = Publish([Removal.All]);
        }
    }

    /// <summary>The other instances clear their memories if a sender that they know vanishes. Only the removals of a sender that they never met are lost.</summary>
    private string? FindLoss() =>
        effects.Member.View is var view
        && (view.SeemsOnlyInstance || (view.Permit.MayServe && (_isReady || !HasUnsent)))
            ? null
            : $"The removals from {effects.Topic.Name} have not reached the other instances, which may keep serving the old values.";

    private bool TryHold(ReadOnlySpan<Removal> removals)
    {
        if (_held is not { } held)
        {
            return false;
        }

        lock (held)
        {
            held.AddRange(removals);

            if (held.Count > MaxHeld)
            {
                held.Clear();
                held.Add(Removal.All);
            }

            return _held is not null;
        }
    }

    /// <summary>Hands the removals to the messenger in batches, without delay, because the messenger itself combines what waits for a connection.</summary>
    private Task? Publish(ReadOnlySpan<Removal> removals)
    {
        Task? lastWait = null;

        while (!removals.IsEmpty)
        {
            Volatile.Write(ref _sentAtTimestamp, _clock.GetTimestamp());
            _hasSent = true;
            var batch = CacheMessages.WriteNextBatch(ref removals, _clock.GetUtcNow());
            var publishing = CountUntilAcceptedAsync(
                effects.Topic.PublishAsync(batch),
                batch.Length + MessageBounds.Overhead
            );
            lastWait = publishing.IsCompleted ? lastWait : publishing;
        }

        return _isReady && Volatile.Read(ref _unacceptedBytes) > MaxUnacceptedBytes ? lastWait : null;
    }

    private async Task CountUntilAcceptedAsync(ValueTask publishing, int bytes)
    {
        Interlocked.Add(ref _unacceptedBytes, bytes);

        try
        {
            await publishing.ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            effects.Post(() => Lost(exception.Message));
        }

        Interlocked.Add(ref _unacceptedBytes, -bytes);
    }

    private void Lost(string reason)
    {
        // After a stop the others are never told, and that has been logged.
        if (!_hasLoggedLoss && effects.View.Phase != MemberPhase.Stopped)
        {
            CacheLog.NotSent(logger, effects.Topic.Name, reason);
        }

        HasLostRemovals = true;
        _hasLoggedLoss = true;
    }
}
