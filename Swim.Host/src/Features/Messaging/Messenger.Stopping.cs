namespace Swim.Host;

/// <content>Delivers what was accepted, and says farewell (R20.8).</content>
internal sealed partial class Messenger
{
    private Action? _stopped;
    private bool _isStopping;
    private long _hurryAt = MemberClock.Never;

    /// <summary>
    /// R20.8: accepts no further message, and says farewell on each channel after its last message and reply. It calls back when
    /// all that can be reached have acknowledged. The caller waits for that limit at most, and then calls <see cref="Close()"/>.
    /// </summary>
    public void Stop(TimeSpan limit, Action stopped)
    {
        _stopped += stopped;
        _isStopping = true;
        _hurryAt = _clock.After(0.75 * limit);
        WakeAt(_hurryAt);

        foreach (var transmission in _unrouted.ToList())
        {
            End(transmission, StoppedError());
        }

        foreach (var channel in Channels)
        {
            Review(channel);
        }

        CheckStopped();
    }

    /// <summary>Ends all that is under way. Subscribers can still read what they have received.</summary>
    public void Close()
    {
        if (IsClosed)
        {
            return;
        }

        IsClosed = true;
        _isStopping = true;
        DueAt = MemberClock.Never;
        CheckStopped();

        foreach (var subscriber in _inboxes.Values.SelectMany(inbox => inbox.Subscribers))
        {
            subscriber.End();
        }

        foreach (var transmission in _pending.ToList())
        {
            End(transmission, StoppedError());
        }

        CloseConnections(_ => true);

        foreach (var channel in Channels)
        {
            AbortCalls(channel);
            DropMessages(channel, "this member stopped");
        }

        _watched.Clear();
    }

    private static ObjectDisposedException StoppedError() =>
        new(nameof(SwimNode), "The member has stopped, and sends no more messages.");

    /// <summary>Ends the calls and waits that hold up a farewell, while there is still time to send it.</summary>
    private void HurryIfLate()
    {
        if (Now < _hurryAt)
        {
            WakeAt(_hurryAt);
            return;
        }

        foreach (var transmission in _pending.Where(one => one.Waiters?.Count > 0).ToList())
        {
            End(transmission, transmission.Kind == RecordKind.Published ? null : StoppedError());
        }

        foreach (var channel in Channels)
        {
            AbortIncomingCalls(channel, "It was cancelled, because its member stopped."u8);
        }
    }

    private void SayFarewellIfDone(PeerChannel channel)
    {
        if (!_isStopping || channel.HasSaidFarewell)
        {
            return;
        }

        var hasWaiters = channel.Lanes.Values.Any(lane => lane.Waiters.Count > 0);
        var wasUsed = channel.PeerEpoch != 0 || channel.NeedsConnection;

        if (wasUsed && !hasWaiters && channel.IncomingCalls.Count == 0)
        {
            channel.HasSaidFarewell = true;
            ReportMissed(channel);
            Append(channel, ChannelRecords.Farewell);
        }
    }

    private void CheckStopped()
    {
        if (_stopped is { } stopped && (IsClosed || IsDone()))
        {
            _stopped = null;
            stopped();
        }

        bool IsDone() => !_watched.Any(IsFinishing) && _self?.Channel is not { IncomingCalls.Count: > 0 };

        static bool IsFinishing(PeerChannel channel) =>
            channel is { IsConnected: true, Connection.IsWriting: true }
            || (channel.Presence == Presence.Present && !(channel.HasSaidFarewell && channel.Outbox.IsEmpty));
    }
}
