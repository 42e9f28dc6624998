namespace Swim.Host;

/// <summary>
/// R17.9: keeps a member that has left informed while its application stops. Such a member gets no gossip, but its last requests still send messages and
/// removals, and in a deployment their receivers have only just started. Those requests also read values and events, which <see cref="ItemNews"/> brings.
/// </summary>
internal sealed class NewsRequests(HostedMember member, HandoverSender sender, LeaveHandover leaving)
    : Feature
{
    private const int RequestsInPeriod = 5;

    // The delay of the first request for news. Most applications have stopped by then, and never ask.
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(50);

    private readonly List<NodeIdentity> _newcomers = [];
    private readonly ItemNews _items = new(member, leaving.Adopt);
    private long _askAt = MemberClock.Never;

    // A member that has replied since the last request, and had not left.
    private NodeIdentity? _source;
    private long _answeredUntil;

    /// <summary>Whether a member that stays has just answered.</summary>
    public bool IsAnswered => member.Clock.Now < _answeredUntil;

    private HandoverRequest Request => new(HandoverKind.News) { Records = [member.Instance.OwnRecord] };

    public void OnReply(HandoverReply reply)
    {
        if (reply.Role != HandoverRole.Left)
        {
            _source = reply.Sender;
            _answeredUntil = member.Clock.After(member.Options.Config.ProbeRtt);
        }

        if (member.Life.Now.IsFinishing && member.IsActive(reply.Sender) && _items.TryAccept(reply))
        {
            _askAt = 0;
            DueAt = 0;
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (!member.Life.Now.IsFinishing)
        {
            return;
        }

        if (occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRenamed)
        {
            _newcomers.Add(occurred.Identity);
        }
        else if (occurred.Kind == SwimEventKind.Defunct)
        {
            _askAt = member.Clock.After(FirstDelay);
            var undescribed = snapshot
                .Members.Select(one => one.Identity)
                .Where(one => !snapshot.HasMetadataOf(one));
            _newcomers.AddRange(undescribed.Take(SuccessorSearch.FirstWindow));
        }

        DueAt = 0;
    }

    public override void Tick()
    {
        if (!member.Life.Now.IsFinishing)
        {
            _newcomers.Clear();
            return;
        }

        // A newcomer knows its own metadata best. It needs this member's metadata to answer messages, and the leave to interpret this member's end.
        foreach (var newcomer in _newcomers)
        {
            var own = member.Snapshot.Data.MetadataOf(member.Identity);
            sender.Send(newcomer, 0, Request with { Items = own is { } item ? [item] : [] });
        }

        _newcomers.Clear();

        if (member.Clock.Now >= _askAt)
        {
            _askAt = member.Clock.After(member.Options.Config.ProbePeriod / RequestsInPeriod);
            AskAnyone();
        }

        DueAt = _askAt;
    }

    /// <summary>Asks the member that has answered last, or else a random member, because most known members may have ended since the leave.</summary>
    private void AskAnyone()
    {
        if (_source is { } source && member.IsActive(source))
        {
            Ask(source);
        }
        else if (member.Snapshot.Members is { Count: > 0 } members)
        {
            var drawn = members[(int)(sender.DrawNumber() % members.Count)];
            Ask(drawn.Identity);
        }

        _source = null;
    }

    /// <summary>Requests news. Only a member that was ready asks for items, because any other would get events from before its start.</summary>
    private void Ask(NodeIdentity other)
    {
        var number = sender.DrawNumber();
        sender.Send(other, number, leaving.WasReady ? _items.AddQuestion(Request, number) : Request);
    }
}
