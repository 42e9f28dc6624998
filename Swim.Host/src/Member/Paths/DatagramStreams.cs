namespace Swim.Host;

/// <summary>
/// R16.11: the streams of membership that use a <see cref="DatagramConnection"/> instead of TCP. They have the frames and the limits of the other streams.
/// A frame has no envelope, because each of its segments has one.
/// </summary>
internal sealed class DatagramStreams(HostedMember member) : Feature
{
    // With four Opens a second, this is the time that a TCP connection has to open.
    private const int MaxOpens = 8;

    private static readonly StreamSettings Limits = new();
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(NodeIdentity Peer, ulong Id), Link> _links = [];
    private readonly Dictionary<StreamConnection, Link> _byFrames = [];
    private readonly Dictionary<NodeIdentity, Link> _outgoing = [];
    private readonly Queue<Link> _flushed = [];
    private readonly Queue<NodeIdentity> _failed = [];
    private long _timersAt = MemberClock.Never;

    /// <summary>Is called when a member has accepted this member's stream.</summary>
    public required Action<NodeIdentity> Opened { get; init; }

    /// <summary>Is called with a member to which frames may not have arrived, or no stream could be opened. No step is in progress.</summary>
    public required Action<NodeIdentity> Failed { get; init; }

    private HostedMember Member => member;

    private TimeSpan Uptime => TimeSpan.FromTicks(member.Clock.Now);

    public bool IsOpen(NodeIdentity peer) => _outgoing.GetValueOrDefault(peer) is { IsOpening: false };

    /// <inheritdoc cref="DatagramConnection.HasCarried"/>
    public bool HasCarried(NodeIdentity peer) => _outgoing.GetValueOrDefault(peer) is { HasCarried: true };

    /// <summary>Opens this member's stream to a peer, unless it has one. R18.4: only an active member is asked.</summary>
    public void Open(NodeIdentity peer)
    {
        if (_outgoing.ContainsKey(peer))
        {
            return;
        }

        if (_outgoing.Count < Limits.MaxOutgoing && member.Snapshot.StandingOf(peer) == Standing.Active)
        {
            _outgoing[peer] = Add(peer, ChannelSegment.DrawNumber(isOfStream: true), token: 0);
        }
        else
        {
            Fail(peer);
        }
    }

    /// <summary>Queues a frame: for the stream that a request has come from, or else for this member's own stream.</summary>
    public void Send(NodeIdentity to, ReadOnlySpan<byte> packet, StreamConnection? over = null)
    {
        if (over is null)
        {
            Open(to);
        }

        if (
            (over is null ? _outgoing.GetValueOrDefault(to) : _byFrames.GetValueOrDefault(over))
            is not { } link
        )
        {
            return;
        }

        if (
            _links.Values.Sum(one => one.Frames.QueuedBytes) + packet.Length <= Limits.MaxQueuedBytesInAll
            && link.Frames.TryQueue(to, packet, Uptime)
        )
        {
            link.Flush();
        }
        else
        {
            member.Telemetry.StreamRefused(StreamRefusal.SendQueueFull);
        }
    }

    /// <summary>Closes this member's stream to a peer, if it has one.</summary>
    public void Close(NodeIdentity peer) => Remove(_outgoing.GetValueOrDefault(peer));

    public void CloseOwn() => _outgoing.Values.ToList().ForEach(Remove);

    public void Close(StreamConnection connection) => Remove(_byFrames.GetValueOrDefault(connection));

    /// <summary>Handles a segment whose envelope has been verified.</summary>
    public void Received(ChannelSegment segment)
    {
        var link = _links.GetValueOrDefault((segment.Sender, segment.Id));

        if (link is null && segment.Kind == SegmentKind.Open && TryMakeRoom())
        {
            link = Add(segment.Sender, segment.Id, ChannelSegment.DrawNumber(isOfStream: true));
        }

        link?.OnSegment(segment);
    }

    public override void Tick()
    {
        if (member.Clock.Now >= _timersAt)
        {
            _timersAt = _links.Count > 0 ? member.Clock.After(CheckPeriod) : MemberClock.Never;
            _links.Values.ToList().ForEach(CheckTimers);
        }

        while (_failed.TryDequeue(out var peer))
        {
            Failed(peer);
        }

        while (_flushed.TryDequeue(out var link))
        {
            link.IsFlushed = false;
            link.Pump();
        }

        DueAt = _timersAt;
    }

    public override void Stop() => _links.Values.ToList().ForEach(Remove);

    /// <summary>A further stream displaces one whose address is not proved, so forged Opens cannot end a stream that is in use.</summary>
    private bool TryMakeRoom()
    {
        if (_links.Count - _outgoing.Count < Limits.MaxIncoming)
        {
            return true;
        }

        member.Telemetry.StreamRefused(StreamRefusal.TooManyConnections);
        var oldest = _links
            .Values.Where(one => one.Frames.IsIncoming && !one.IsProved)
            .MinBy(one => one.BeganAt);
        Remove(oldest);
        return oldest is not null;
    }

    private Link Add(NodeIdentity peer, ulong id, ulong token)
    {
        var link = new Link(this, peer, new(SegmentKind.Data, member.Identity, id, token));
        (_links[(peer, id)], _byFrames[link.Frames]) = (link, link);
        WakeAt(token == 0 ? 0 : member.Clock.After(CheckPeriod));
        return link;
    }

    private void CheckTimers(Link link)
    {
        link.Frames.CheckDeadlines(Uptime);

        if (!link.Frames.IsClosed)
        {
            link.Tick();
        }
        else
        {
            End(link, hasFailed: link.Frames.Refusal is not null);
        }
    }

    private void End(Link link, bool hasFailed)
    {
        Remove(link);

        if (hasFailed && !link.Frames.IsIncoming)
        {
            Fail(link.Peer);
        }
    }

    private void Remove(Link? link)
    {
        if (link is not null && _links.Remove((link.Peer, link.Id)))
        {
            _byFrames.Remove(link.Frames);
            _ = link.Frames.IsIncoming || _outgoing.Remove(link.Peer);
            link.Close();
        }
    }

    private void Fail(NodeIdentity peer)
    {
        _failed.Enqueue(peer);
        DueAt = 0;
    }

    private void WakeAt(long time) => DueAt = Math.Min(DueAt, _timersAt = Math.Min(_timersAt, time));

    private sealed class Link(DatagramStreams streams, NodeIdentity peer, ChannelSegment head)
        : DatagramConnection(streams.Member.Clock, head, streams.Member.Options.Config.MaxPacketSize)
    {
        public NodeIdentity Peer => peer;

        public TimeSpan BeganAt { get; } = streams.Uptime;

        public StreamConnection Frames { get; } =
            new(Limits, isIncoming: head.Token != 0, streams.Uptime) { IsOfDatagrams = true };

        public bool IsFlushed { get; set; }

        protected override bool IsClosed => Frames.IsClosed;

        public override void Flush()
        {
            if (!IsFlushed && !IsOpening)
            {
                (IsFlushed, streams.DueAt) = (true, 0);
                streams._flushed.Enqueue(this);
            }
        }

        public void Close()
        {
            Frames.Close();
            Frames.Release();
            SendClose();
        }

        protected override void Send(ChannelSegment segment) => streams.Member.SendSegment(peer, segment);

        protected override void WakeAt(long time) => streams.WakeAt(time);

        protected override ReadOnlyMemory<byte> DequeueOutput()
        {
            var frame = Frames.Unwritten.ToArray();

            if (frame.Length > 0)
            {
                Frames.Wrote(frame.Length, streams.Uptime);
            }

            return frame;
        }

        protected override int Deliver(ReadOnlySpan<byte> bytes)
        {
            var count = Math.Min(Frames.Room.Length, bytes.Length);
            bytes[..count].CopyTo(Frames.Room);

            if (Frames.Read(count, streams.Uptime) is { } frame)
            {
                Frames.Taken(streams.Uptime);
                streams.Member.CloseIfRefused(streams.Member.Handle(frame.Data, Frames), Frames);
                frame.Return();
            }

            return count;
        }

        protected override void OnOpened() => streams.Opened(peer);

        protected override void OnUnanswered(int opens)
        {
            if (opens == MaxOpens || streams.Member.Snapshot.StandingOf(peer) != Standing.Active)
            {
                streams.End(this, hasFailed: true);
            }
        }

        protected override void OnEnded(bool isReset) => streams.End(this, hasFailed: true);
    }
}
