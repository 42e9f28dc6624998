namespace Swim.Host;

/// <summary>What the evidence says about a process (R20.11).</summary>
internal enum Fate
{
    /// <summary>The process may be running, or may have ended.</summary>
    Unknown,

    /// <summary>The process is running, because it is connected or has sent a packet since its connection was closed.</summary>
    Heard,

    /// <summary>The process seems to have ended, but a firewall that rejects all packets of this member would look the same.</summary>
    Rejected,
    Ended,
}

/// <summary>
/// The event that the other machine has closed an open connection. Each event is a separate object, so that a late verdict cannot be applied to
/// another closure.
/// </summary>
/// <param name="process">The process at the other end.</param>
/// <param name="wasReset">Whether the connection was reset, and not closed gracefully. A firewall can only reset a connection.</param>
internal sealed class Closure(NodeIdentity process, bool wasReset)
{
    public NodeIdentity Process => process;
    public bool WasReset => wasReset;
}

/// <summary>
/// R20.11: finds out whether a process has ended, after its connection was closed and the next connection has failed.
/// <para>
/// TCP alone cannot tell, because a sidecar that restarts and a firewall that resets look like a crash. So this class checks whether the process's
/// UDP port is closed, and listens for the process's packets. A firewall around this member can fake a closed port too, but would do so for all other
/// members alike. So after a reset, a closed port counts only after contact with a third member.
/// </para>
/// </summary>
/// <param name="post">Queues an action for the messenger. The actions run in order.</param>
internal sealed class EndWatch(HostedMember member, Action<Action<Messenger>> post) : Feature
{
    // How long after a closure packets are ignored, because they may have been sent before the connection was closed.
    private static readonly TimeSpan FlightTime = TimeSpan.FromMilliseconds(250);

    // How long new firewall rules may take to reach all machines.
    private static readonly TimeSpan RolloutTime = TimeSpan.FromSeconds(10);

    // The key is the address, so that an inquiry into a new process at that address replaces the inquiry into the old process.
    private readonly Dictionary<NodeIdentity, Inquiry> _inquiries = [];

    // The inquiries into a reset that still wait for contact with a third member.
    private readonly List<Inquiry> _lackingContact = [];

    // The last process whose connection was reset, and the time until which it is assumed to be possibly running behind a firewall.
    private (NodeIdentity Process, long Until) _lastReset;

    /// <summary>Checks the port of a process. The messenger always gets a verdict, because its calls wait for one.</summary>
    public void Examine(Closure closure)
    {
        var inquiry = InquiryInto(closure);

        if (!member.Paths.TrustsClosedPort(closure.Process, wasConnected: true))
        {
            ReportVerdict(inquiry);
            return;
        }

        Check(inquiry);
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        if (_inquiries.Count == 0 || SigningCodec.HeaderOf(packet)?.Source is not { } sender)
        {
            return;
        }

        // The whole identity must match, because a packet of a new process at the address does not show that the old process runs.
        if (
            _inquiries.TryGetValue(AddressOf(sender), out var refuted)
            && refuted.Closure.Process == sender
            && member.Clock.Now >= refuted.ListensFrom
        )
        {
            refuted.Fate = Fate.Heard;
            Drop(AddressOf(sender));
            ReportVerdict(refuted);
        }

        if (_lackingContact.Count > 0)
        {
            NoteContact(_lackingContact.FindAll(inquiry => member.Clock.Now >= inquiry.ListensFrom));
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_inquiries.Count == 0)
        {
            return;
        }

        var address = AddressOf(occurred.Identity);

        if (
            _inquiries.GetValueOrDefault(address)?.Closure.Process is { } process
            && !(snapshot.TryGetMember(process, out var record) && record.Identity == process)
        )
        {
            Drop(address);
        }
    }

    private static NodeIdentity AddressOf(NodeIdentity process) => NodeIdentity.Unknown(process.EndPoint);

    private Inquiry InquiryInto(Closure closure)
    {
        var address = AddressOf(closure.Process);

        if (_inquiries.TryGetValue(address, out var inquiry) && inquiry.Closure == closure)
        {
            return inquiry;
        }

        Drop(address);
        inquiry = new Inquiry(closure, member.Clock.After(FlightTime));

        if (closure.WasReset && MayHaveContact(closure.Process))
        {
            _lackingContact.Add(inquiry);
        }

        if (closure.WasReset)
        {
            _lastReset = (closure.Process, member.Clock.After(RolloutTime));
        }

        _inquiries[address] = inquiry;
        return inquiry;
    }

    /// <summary>Whether a third member may be running. Between two members, a crash and a rejecting firewall look the same.</summary>
    private bool MayHaveContact(NodeIdentity process) =>
        _lackingContact.Count > 0
        || (member.Clock.Now < _lastReset.Until && _lastReset.Process != process)
        || member.Snapshot.Members.Any(other =>
            other.Identity != process
            && _inquiries.GetValueOrDefault(AddressOf(other.Identity))?.Fate != Fate.Ended
        );

    private void Drop(NodeIdentity address)
    {
        if (_inquiries.Remove(address, out var inquiry))
        {
            _lackingContact.Remove(inquiry);
        }
    }

    private void NoteContact(List<Inquiry> inquiries)
    {
        foreach (var inquiry in inquiries)
        {
            _lackingContact.Remove(inquiry);
            CheckAgain(inquiry);
        }
    }

    /// <summary>
    /// Checks the port again after contact with a third member. Earlier checks do not count, because the firewall may have been opened since.
    /// </summary>
    private void CheckAgain(Inquiry inquiry)
    {
        if (inquiry.Fate == Fate.Rejected || inquiry is { Fate: Fate.Unknown, WasChecked: true })
        {
            inquiry.Fate = Fate.Unknown;
            Check(inquiry);
        }
    }

    /// <summary>Checks the UDP port of the process, and reports the verdict to the messenger.</summary>
    /// <param name="attempts">The most checks in a row. A machine that rate-limits its ICMP errors can leave a whole check unanswered.</param>
    private void Check(Inquiry inquiry, int attempts = 2)
    {
        var hadContact = !_lackingContact.Contains(inquiry);
        inquiry.WasChecked = true;
        member.Paths.CheckPort(inquiry.Closure.Process, Checked);

        void Checked(PortVerdict port)
        {
            // The result is ignored, because there was contact with a third member during this check, and so a later check has begun.
            if (
                !hadContact
                && !_lackingContact.Contains(inquiry)
                && inquiry.Fate != Fate.Heard
                && IsOpen(inquiry)
            )
            {
                return;
            }

            // A firewall is in the way. Members that cannot tell its rejections from resets may conclude that this member has ended.
            if (port == PortVerdict.Rejected && inquiry.Fate is Fate.Unknown or Fate.Rejected)
            {
                inquiry.Fate = Fate.Rejected;
                ReportVerdict(inquiry);
                return;
            }

            if (port == PortVerdict.Closed && inquiry.Fate is Fate.Unknown or Fate.Rejected)
            {
                inquiry.Fate = hadContact ? Fate.Ended : Fate.Rejected;
            }

            ReportVerdict(inquiry);

            if (inquiry.Fate == Fate.Unknown && attempts > 1 && IsOpen(inquiry))
            {
                Check(inquiry, attempts - 1);
            }

            // A firewall cannot close a connection gracefully, so such an end shows that no firewall isolates this member.
            if (inquiry is { Fate: Fate.Ended, Closure.WasReset: false })
            {
                NoteContact([.. _lackingContact]);
            }
        }
    }

    private bool IsOpen(Inquiry inquiry) =>
        _inquiries.GetValueOrDefault(AddressOf(inquiry.Closure.Process)) == inquiry;

    private void ReportVerdict(Inquiry inquiry)
    {
        var fate = inquiry.Fate;
        post(messenger => messenger.Evidence.Examined(inquiry.Closure, fate));
    }

    /// <summary>What has been found out since one closure.</summary>
    private sealed class Inquiry(Closure closure, long listensFrom)
    {
        public Closure Closure => closure;

        /// <summary>The time from which an arriving packet is known to have been sent after the closure.</summary>
        public long ListensFrom => listensFrom;

        public Fate Fate { get; set; }

        public bool WasChecked { get; set; }
    }
}
