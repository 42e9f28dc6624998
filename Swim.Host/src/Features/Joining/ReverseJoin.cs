namespace Swim.Host;

/// <summary>
/// R16.4: makes a member that has just started join through an older member that announces itself, instead of accepting the older member as a newcomer.
/// <para>
/// The others find a seed that has restarted by sending it an Announce. If the seed became Active by that packet, it would count as
/// the founder of the cluster: it would not sync at once, and a later sync would deliver the events of the last minute, which its
/// previous process has already handled. So it answers with an Announce of its own, and joins like any newcomer.
/// </para>
/// </summary>
internal sealed class ReverseJoin(HostedMember member) : Feature
{
    // The most attempts to join through the older member. After that, this member accepts the older member's Announce as usual.
    private const int MaxAttempts = 3;

    // Members that started within a second of each other are equally old, because their clocks differ.
    private const ulong ClockToleranceMicroseconds = 1_000_000;

    // Announces that arrive within this time belong to one attempt. A member asks by datagram and then over a stream (R16.8).
    private static readonly TimeSpan AttemptTime = TimeSpan.FromMilliseconds(250);

    // An event from before the start is no longer synced after this time (R17.2).
    private static readonly TimeSpan EventLifetime = TimeSpan.FromMinutes(1);

    private readonly ulong _generation = member.Identity.Generation;
    private readonly HashSet<PacketChannel> _answered = [];
    private long _endsAt = member.Options.Config.Syncs ? member.Clock.After(EventLifetime) : 0;
    private long _attemptEndsAt;
    private int _attempts;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind is SwimEventKind.Active or SwimEventKind.Defunct)
        {
            _endsAt = 0;
        }
    }

    public override bool InterceptsAnnounce(NodeIdentity sender, PacketChannel channel)
    {
        if (member.Clock.Now >= _endsAt || !IsOlder(sender))
        {
            return false;
        }

        if (member.Clock.Now >= _attemptEndsAt)
        {
            _attempts++;
            _attemptEndsAt = member.Clock.After(AttemptTime);
            _answered.Clear();
        }

        if (_attempts > MaxAttempts)
        {
            return false;
        }

        if (_answered.Add(channel))
        {
            AnnounceTo(NodeIdentity.Unknown(sender.EndPoint), channel);
        }

        return true;
    }

    private bool IsOlder(NodeIdentity other) =>
        other.Generation < _generation
        && _generation - other.Generation > ClockToleranceMicroseconds
        && !other.HasSameAddress(member.Identity);

    private void AnnounceTo(NodeIdentity other, PacketChannel channel)
    {
        try
        {
            if (channel == PacketChannel.Stream)
            {
                member.AnnounceOverStream(other);
            }
            else
            {
                member.Instance.Announce(other, member.Runtime);
            }
        }
        catch (SwimException exception)
        {
            Log.JoinFailed(member.Repeats, exception);
        }
    }
}
