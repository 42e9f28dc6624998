namespace Swim.Host;

/// <summary>Stops the messenger gracefully: delivers the accepted messages, and sends a farewell, the record that announces a shutdown (R20.8).</summary>
internal sealed class GracefulStop(Messenger messenger, MessengerState state)
{
    private Action? _stopped;
    private long _hurryAt = MemberClock.Never;

    /// <summary>
    /// R20.8: accepts no further message, and says farewell on each channel after its last message and reply. Calls <c>stopped</c> when all reachable
    /// processes have acknowledged. The caller then calls <see cref="Close"/>, or does so earlier if its own timeout passes.
    /// </summary>
    /// <param name="timeout">How long calls and waiting messages may delay the farewell.</param>
    public void Stop(TimeSpan timeout, Action stopped)
    {
        _stopped += stopped;
        state.IsStopping = true;
        _hurryAt = state.Clock.After(timeout);
        state.WakeAt(_hurryAt);

        foreach (var transmission in messenger.Transmissions.Unrouted)
        {
            // The join will never complete, so a publish that waits for the join goes to the subscribers that are known.
            if (
                transmission.Kind == RecordKind.Published
                && messenger.Publications.HasSubscribers(transmission.Name)
            )
            {
                messenger.Transmissions.PublishNow(transmission);
            }
            else
            {
                messenger.Transmissions.End(transmission, StoppedError());
            }
        }

        foreach (var channel in messenger.Channels.All)
        {
            messenger.Channels.Review(channel);
        }

        CheckStopped();
    }

    /// <summary>Ends all transmissions, calls, subscriptions and connections. Subscribers can still read what they have received.</summary>
    public void Close()
    {
        if (state.IsClosed)
        {
            return;
        }

        state.IsClosed = true;
        state.IsStopping = true;
        state.DueAt = MemberClock.Never;
        CheckStopped();

        messenger.Subscriptions.EndAllSubscribers();

        foreach (var transmission in messenger.Transmissions.Pending)
        {
            messenger.Transmissions.End(transmission, StoppedError());
        }

        messenger.Connections.CloseWhere(_ => true);

        foreach (var channel in messenger.Channels.All)
        {
            messenger.Calls.AbortCalls(channel);
            messenger.Losses.DropMessages(channel, "this member stopped");
        }

        messenger.Channels.ClearWatched();
    }

    public static ObjectDisposedException StoppedError() =>
        new(nameof(SwimNode), "The member has stopped, and sends no more messages.");

    /// <summary>
    /// After the timeout of the stop, ends the calls and waiting messages that delay a farewell, while there is still time to send the farewell.
    /// </summary>
    public void AbortWaitsAfterTimeout()
    {
        if (state.Now < _hurryAt)
        {
            state.WakeAt(_hurryAt);
            return;
        }

        foreach (var transmission in messenger.Transmissions.Pending.FindAll(one => one.Waiters?.Count > 0))
        {
            var maySkip =
                transmission.Kind == RecordKind.Published
                && messenger.Publications.PacingOf(transmission.Name) != Pacing.WaitOrFail;
            messenger.Transmissions.End(transmission, maySkip ? null : StoppedError());
        }

        foreach (var channel in messenger.Channels.All)
        {
            messenger.Calls.AbortIncomingCalls(channel, "It was cancelled, because its member stopped."u8);
        }
    }

    public void SayFarewellIfDone(PeerChannel channel)
    {
        if (!state.IsStopping || channel.HasSaidFarewell)
        {
            return;
        }

        var hasWaiters = channel.Lanes.Values.Any(lane => lane.Waiters.Count > 0);
        var wasUsed = channel.PeerEpoch != 0 || channel.NeedsConnection;

        if (wasUsed && !hasWaiters && channel.IncomingCalls.Count == 0)
        {
            channel.NoteOwnFarewell();
            messenger.Backpressure.ReportMissed(channel);
            messenger.Writer.Append(channel, ChannelRecords.Farewell);
        }
    }

    public void CheckStopped()
    {
        if (_stopped is { } stopped && (state.IsClosed || IsDone()))
        {
            _stopped = null;
            stopped();
        }

        bool IsDone() =>
            !messenger.Channels.Watched.Any(IsFinishing)
            && state.Self?.Channel is not { IncomingCalls.Count: > 0 };

        static bool IsFinishing(PeerChannel channel) =>
            channel is { IsConnected: true, Connection.IsWriting: true }
            || (channel.Presence == Presence.Present && !(channel.HasSaidFarewell && channel.Outbox.IsEmpty));
    }
}
