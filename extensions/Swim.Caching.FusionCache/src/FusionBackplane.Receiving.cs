using ZiggyCreatures.Caching.Fusion.Backplane;

namespace Swim.Caching;

/// <content>Gives FusionCache the messages of other instances, and clears its memory when some are lost.</content>
internal sealed partial class FusionBackplane
{
    // The source of the messages that are made here. FusionCache ignores those that have its own id.
    private const string OwnSource = "swim";

    private const long MaxSkew = TimeSpan.TicksPerHour;

    private static readonly AsyncLocal<bool> IsDeliveringTag = new();

    // For the tags that share a place, the time of their latest removal.
    private readonly long[] _tagTimestamps = new long[4096];
    private readonly Lock _tagLock = new();

    public void Apply(in Removal removal)
    {
        if (
            _subscription is null
            || _memory is not { } memory
            || FusionMessages.IsOfOtherChannel(removal, _channel)
        )
        {
            return;
        }

        var key = removal.Name;
        var message = FusionMessages.Read(removal);

        if (memory.IsTag(key))
        {
            DeliverTag(key, message?.SourceId ?? OwnSource, message?.Timestamp ?? FusionMessages.Now);
            return;
        }

        if (message is null)
        {
            memory.Drop(key);
            return;
        }

        var delivery = Deliver(message);

        if (removal.Kind == RemovalKind.Key)
        {
            if (!delivery.IsCompletedSuccessfully)
            {
                _ = memory.HideDuringAsync(key, delivery);
            }

            // The change was made during a load or its write to the second level, which have ended before it arrived.
            if (Loads.HasStoredSince(key, message.Timestamp))
            {
                memory.Drop(key);
                Repair(key);
            }
        }
    }

    public bool Clear(ClearReason reason)
    {
        var hadEntries = _memory?.Clear() ?? false;
        FetchClearings();
        return hadEntries;
    }

    public void Confirmed(TimeSpan age)
    {
        if (_hasFetchFailed)
        {
            FetchClearings();
        }
    }

    private Task Deliver(BackplaneMessage message) =>
        _subscription?.IncomingMessageHandlerAsync?.Invoke(message).AsTask() ?? Task.CompletedTask;

    /// <summary>FusionCache keeps the time that it was told last. An older one, as from a catch-up, would make removed entries valid again.</summary>
    private void DeliverTag(string key, string source, long timestamp)
    {
        // A time far ahead would make every entry invalid until then.
        var now = FusionMessages.Now;
        var delivered = LatestTimestamp(key, timestamp <= now + MaxSkew ? timestamp : now);
        Store(delivered);

        // Another thread may have stored a later time just before. A lock could deadlock, because a store may take the lock of the backplane.
        if (LatestTimestamp(key, delivered) is var latest && latest != delivered)
        {
            Store(latest);
        }

        void Store(long time)
        {
            IsDeliveringTag.Value = true;
            _ = Deliver(BackplaneMessage.CreateForEntrySet(source, key, time));
            IsDeliveringTag.Value = false;
        }
    }

    /// <summary>
    /// FusionCache tells its backplane of its own Clear or RemoveByTag only later, after the second level. An earlier message that arrived
    /// in between would undo the call, so its time is noted when it reaches the memory. Deliveries and loads store tags too.
    /// </summary>
    private void NoteStoredTag(string key)
    {
        if (!IsDeliveringTag.Value && Loads.Running(key) is null)
        {
            LatestTimestamp(key, FusionMessages.Now);
        }
    }

    private long LatestTimestamp(string key, long timestamp)
    {
        lock (_tagLock)
        {
            ref var latest = ref _tagTimestamps[
                (uint)key.GetHashCode(StringComparison.Ordinal) % _tagTimestamps.Length
            ];
            latest = Math.Max(latest, timestamp);
            return latest;
        }
    }
}
