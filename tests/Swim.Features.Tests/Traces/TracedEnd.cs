namespace Swim.Features.Tests;

/// <summary>
/// Writes what happens to one end of a channel into a trace. Frames are seen at the socket. What membership and timers decide is seen by
/// looking at the messenger after each step of the cluster.
/// </summary>
internal abstract class TracedEnd : ISocketObserver
{
    public const string Name = "traced";

    private readonly VirtualProcess _process;
    private readonly NodeIdentity _other;
    private readonly PeerDirectory _peers;
    private readonly string _end;
    private int _epoch = 1;
    private ChannelConnection? _open;
    private Presence _presence;
    private string _shown = "";

    protected TracedEnd(
        string end,
        VirtualMachine own,
        VirtualMachine other,
        StepTrace trace,
        ChannelWords words
    )
    {
        (_end, _process, _other, Trace, Words) = (end, own.Process, other.Identity, trace, words);
        Logic = own.Messages.Logic;
        _peers = Shared.Peers;
        own.Messages.Observer = this;
    }

    protected StepTrace Trace { get; }
    protected ChannelWords Words { get; }
    protected Messenger Logic { get; }
    protected MessengerState Shared => Private.Read<MessengerState>(Logic, "_state");
    protected Peer? Peer => _peers.Find(_other);

    /// <summary>The channel that the trace is about, which the messenger may just have forgotten.</summary>
    protected PeerChannel? Channel { get; private set; }

    protected bool HadOffer { get; set; }
    protected string Link => Channel is { IsConnected: true } ? "open" : "none";
    protected int PeerEpoch => Words.Epoch(OtherEnd, Channel?.PeerEpoch ?? 0);
    protected abstract bool HasOffer { get; }

    private string OtherEnd => _end == "sender" ? "receiver" : "sender";

    // The presence of the peer as the model has it. The model has no stage for a leaving member, and has a channel before its first use.
    private Presence PresenceNow =>
        Channel?.Presence switch
        {
            null => Peer is null or { Standing: Standing.Active } ? Presence.Present : Presence.Vanished,
            Presence.Leaving => Presence.Present,
            var presence => presence.Value,
        };

    /// <summary>Writes the steps that this end has taken since the last line. A change without a step becomes a line "Rest", which the model refuses.</summary>
    public void Look()
    {
        if (!_process.IsRunning || Logic.IsClosed)
        {
            return;
        }

        var lines = Trace.Count;
        AddDecisions();

        if (Trace.Count == lines && _shown != StepTrace.ToText(State()))
        {
            Add("Rest");
        }

        if (Trace.Count > lines)
        {
            Show();
        }
    }

    public byte[] Write(VirtualSocket socket, Func<byte[]> take)
    {
        Look();
        var connection = socket.Connection!;
        var isGreeting = connection.Handshake.TryPeek(out var next) && IsGreeting(next);
        var frame = take();

        if (frame.Length > 0 && !isGreeting)
        {
            var records = ChannelWords.RecordsIn(frame);

            if ((RecordKind)records[0][0] == RecordKind.Resume)
            {
                Add("Introduce");
                Trace.Show(new { resume = Words.Resume(records[0], _end, OtherEnd) });
            }
            else
            {
                Wrote(records, Words.Connection(socket));
            }
        }

        return frame;
    }

    /// <summary>Gives each record a frame of its own, so that the end can be looked at after each.</summary>
    public void Read(VirtualSocket socket, byte[] frame, Action<byte[]> give)
    {
        var connection = socket.Connection!;

        if (connection.Stage == ConnectionStage.Greeting)
        {
            give(frame);
            return;
        }

        foreach (var record in ChannelWords.RecordsIn(frame).TakeWhile(_ => !socket.IsClosed))
        {
            Look();
            var lines = Trace.Count;
            give(connection.Frames.FrameOf(record));

            if ((RecordKind)record[0] != RecordKind.Resume)
            {
                Took(record, Words.Connection(socket));
            }
            else if (connection.Channel is not null)
            {
                Words.Connection(socket);
                Add("Resume", Words.Resume(record, OtherEnd, _end));
            }

            if (Trace.Count > lines)
            {
                EndStep();
            }
        }
    }

    /// <summary>The fields that the model compares after each step.</summary>
    protected abstract object State();

    protected abstract void Wrote(List<byte[]> records, int connection);

    protected abstract void Took(byte[] record, int connection);

    /// <summary>Adds the steps that timers cause before the messenger reviews the channel.</summary>
    protected virtual void AddExpiries(bool isReceiverLost) { }

    /// <summary>Adds the steps that may follow any other.</summary>
    protected virtual void AddSequels() { }

    protected virtual void AddGiveUp() { }

    protected void Add(string op, object? argument = null) => Trace.Add(_end, op, argument);

    /// <summary>Ends a step whose cause is known, so that the model must explain all that has changed.</summary>
    protected void EndStep()
    {
        FindChannel();
        (_open, _presence) = (Channel is { IsConnected: true } ? Channel.Connection : null, PresenceNow);
        AddSequels();
        Show();
    }

    protected virtual void Show()
    {
        Trace.Show(State());
        Remember();
    }

    protected void Remember() => _shown = StepTrace.ToText(State());

    private static bool IsGreeting(byte[] frame) =>
        ChannelGreeting.Read(frame.AsSpan(StreamConnection.PrefixSize)) is not null;

    private void FindChannel()
    {
        if (Channel is null && Peer?.Channel is { } channel)
        {
            Channel = channel;
            Words.AddEpoch(_end, channel.Epoch, _epoch);
        }
    }

    private void AddDecisions()
    {
        FindChannel();
        var isForgotten = Channel is not null && Channel != Peer?.Channel;
        var (presence, hasOffer) = (PresenceNow, isForgotten ? HadOffer : HasOffer);
        var vanishes = _presence == Presence.Present && presence != Presence.Present;
        AddExpiries(isReceiverLost: vanishes || (HadOffer && !hasOffer));
        AddIf(_open is { Stage: ConnectionStage.Closed }, "Close");
        AddIf(vanishes && Channel is not { HasPeerStopped: true }, "Vanish");
        AddIf(hasOffer != HadOffer, "Offer", hasOffer);
        AddIf(_presence != Presence.Present && presence == Presence.Present, "Return");

        if (_presence != Presence.GivenUp && presence == Presence.GivenUp)
        {
            AddGiveUp();
        }

        (_open, _presence, HadOffer) = (
            _open?.Stage == ConnectionStage.Open ? _open : null,
            presence,
            hasOffer
        );
        AddSequels();

        if (isForgotten)
        {
            Add("Forget");
            (Channel, _presence, HadOffer) = (null, Presence.Present, false);
            _epoch++;
            AddDecisions();
        }
    }

    private void AddIf(bool hasHappened, string op, object? argument = null)
    {
        if (hasHappened)
        {
            Add(op, argument);
        }
    }
}
