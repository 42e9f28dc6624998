using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>The logic of presence, which <c>spec/presence.md</c> describes. It puts the parts together, and passes each callback to those that it concerns.</summary>
internal sealed class PresenceExtension : Extension
{
    private const long Period = TimeSpan.TicksPerSecond;

    // The most that Time advances between two ticks. A tick comes in each period, so a longer gap means that the process was paused.
    private const long MaxStep = Period * 3 / 2;

    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BreakTime = TimeSpan.FromMilliseconds(1);

    private readonly PresenceTelemetry _telemetry;
    private long _tickedAt;
    private long _timeAtTick;
    private long _reviewAt;
    private bool _isFinishing;

    public PresenceExtension(
        IExtensionEffects effects,
        SwimPresenceOptions options,
        PresenceTelemetry telemetry
    )
        : base(effects)
    {
        _telemetry = telemetry;
        Table = new PresenceTable(options, () => Time, Watchers.Tell);
        Own = new OwnEntries(Table, options.MaxEntries, () => Now.TimeOfDay);
        Peers = new PresencePeers(effects, Table, () => Time, telemetry);
        Start = new PresenceStart(effects, Table, Peers);
        Closer = new PresenceCloser(effects, Own, Peers, telemetry);
        telemetry.Observe(Table, Own);
    }

    public PresenceWatchers Watchers { get; } = new();
    public PresenceTable Table { get; }
    public OwnEntries Own { get; }
    public PresencePeers Peers { get; }
    public PresenceStart Start { get; }
    public PresenceCloser Closer { get; }

    /// <summary>
    /// R28.7: the time for which this process has run, in ticks. A pause of the process does not count, because the messages that arrived during the
    /// pause have yet to be read.
    /// </summary>
    private long Time => _timeAtTick + Math.Min(Now.Ticks - _tickedAt, MaxStep);

    /// <summary>Schedules the next tick. Call this method after each change of <see cref="Own"/>.</summary>
    public void Plan()
    {
        WakeAfter(TimeSpan.FromTicks(Math.Max(0, _reviewAt - Time)));

        if (Own.HasChanges && !View.IsSeeking)
        {
            WakeAfter(BatchTime);
        }

        if (Peers.IsEnding)
        {
            WakeAfter(BreakTime);
        }

        if (!_isFinishing && Table.NextEnd is { } end)
        {
            WakeAfter(TimeSpan.FromTicks(Math.Max(BreakTime.Ticks, end - Time)));
        }
    }

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        Peers.Review();
        Start.Advance();
        Plan();
    }

    public override void Received(SwimMessage message)
    {
        if (message.Sender.HasSameAddress(Member.Snapshot!.Identity))
        {
            return;
        }

        // A gap needs no handling, because the version of the next batch shows whether one was lost.
        if (message.Kind is SwimMessageKind.Vanished or SwimMessageKind.Farewell)
        {
            Peers.End(message.Sender);
        }
        else if (!message.IsMark)
        {
            Handle(message);
        }

        Start.Advance();
        Plan();
    }

    public override void Tick()
    {
        _timeAtTick = Time;
        _tickedAt = Now.Ticks;
        var isPeriodOver = Time >= _reviewAt;

        if (isPeriodOver)
        {
            _reviewAt = Time + Period;
        }

        if (View.Phase != MemberPhase.NotStarted && isPeriodOver)
        {
            Peers.Review();
            Start.Advance();
        }

        if (!View.IsSeeking)
        {
            PublishBatches(evenIfEmpty: isPeriodOver);
        }

        Peers.EndSomeEntries();

        if (!_isFinishing)
        {
            Table.Expire();
        }

        Plan();
    }

    /// <summary>
    /// R28.7: stops reporting users as having left, because a stopping instance loses touch with the other instances although their users are still
    /// online.
    /// </summary>
    public override void Finish(Ending ending) => _isFinishing = true;

    public override void Stop()
    {
        Start.End();
        Watchers.End();
        _telemetry.Stop();
    }

    private void PublishBatches(bool evenIfEmpty)
    {
        for (
            var items = 0;
            items < PresenceLimits.TickItems && (Own.HasChanges || (evenIfEmpty && items == 0));
            items += PresenceLimits.FrameItems
        )
        {
            Effects.Publish(PresenceCodec.Write(Own.NextBatch()));
        }

        if (Own.HasChanges)
        {
            WakeAfter(BreakTime);
        }
    }

    private void Handle(SwimMessage message)
    {
        var frame = PresenceCodec.Read(message.Payload);

        switch (frame)
        {
            case SlotBatch or SlotPage:
                Peers.Receive(message.Sender, frame);
                break;
            case SlotRequest request:
                // R28.3: a new instance asks the others for their leavers next, so they must know what the pages show.
                if (!View.IsSeeking)
                {
                    PublishBatches(evenIfEmpty: false);
                }

                foreach (var page in Own.PagesFrom(request.From))
                {
                    Effects.Send(message.Sender, PresenceCodec.Write(page));
                }

                Peers.Receive(message.Sender, frame);
                break;
            case LeaverRequest request:
                message.Reply(PresenceCodec.Write(Table.LeaversAfter(request.After)));
                break;
            case CloseRequest request:
                message.Reply(PresenceCodec.Write(new CloseReply(Closer.CloseHere(request.User))));
                break;
            default:
                _telemetry.Unreadable(message.Sender);
                break;
        }

        // Fail has an effect only if the message is a call that has not been answered.
        if (frame is not (LeaverRequest or CloseRequest))
        {
            message.Fail("It is no request of presence that this release knows.");
        }
    }
}
