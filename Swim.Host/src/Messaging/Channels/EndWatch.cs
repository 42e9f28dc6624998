namespace Swim.Host;

/// <summary>What the evidence says about a process (R20.11).</summary>
internal enum Fate
{
    /// <summary>It may be running, or may have ended.</summary>
    Unknown,

    /// <summary>It is running, because it is connected or has sent a packet since its connection was closed.</summary>
    Heard,

    /// <summary>It seems to have ended, but so might every process, because a firewall may reject all packets of this member.</summary>
    Rejected,
    Ended,
}

/// <summary>The other machine has closed an open connection. Each such event is its own object, so a late verdict fits no other.</summary>
/// <param name="process">The process at the other end.</param>
/// <param name="wasReset">Whether the connection was reset, and not closed in order. A firewall can only reset it.</param>
internal sealed class Closure(NodeIdentity process, bool wasReset)
{
    public NodeIdentity Process => process;
    public bool WasReset => wasReset;
}

/// <summary>
/// R20.11: finds out whether a process has ended, after its connection was closed and the next one has failed.
/// <para>
/// TCP alone cannot tell, because a sidecar that restarts and a firewall that resets look like a crash. So this class asks the machine
/// whether the member's UDP port is closed, and listens for the member's packets. A firewall around this member can forge the closed port
/// too, but then for all others alike. So after a reset the port counts only after contact with a third member.
/// </para>
/// </summary>
/// <param name="post">Has the messenger do something later, in the order of the calls.</param>
internal sealed class EndWatch(HostedMember member, Action<Action<Messenger>> post) : Feature
{
    // A packet that arrives this soon may have been sent before the connection was closed.
    private static readonly TimeSpan FlightTime = TimeSpan.FromMilliseconds(250);

    // The rules of a firewall may reach the machines one after the other.
    private static readonly TimeSpan RolloutTime = TimeSpan.FromSeconds(10);

    // The key is the address, so that a new process there replaces the inquiry into the old one.
    private readonly Dictionary<NodeIdentity, Inquiry> _inquiries = [];

    // The inquiries into a reset that still wait for contact with a third member.
    private readonly List<Inquiry> _lackingContact = [];

    // Until then, the last process whose connection was reset may be running behind a firewall.
    private (NodeIdentity Process, long Until) _lastReset;

    /// <summary>Checks the port of a process. The messenger always gets a verdict, because its calls wait for one.</summary>
    public void Examine(Closure closure)
    {
        var inquiry = InquiryInto(closure);

        if (!member.Paths.TrustsClosedPort(closure.Process, wasConnected: true))
        {
            Tell(inquiry);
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

        // A new process at the address is no sign of life of the old one.
        if (
            _inquiries.TryGetValue(AddressOf(sender), out var refuted)
            && refuted.Closure.Process == sender
            && member.Clock.Now >= refuted.ListensFrom
        )
        {
            refuted.Fate = Fate.Heard;
            Drop(AddressOf(sender));
            Tell(refuted);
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

    /// <summary>There has been contact with a third member. The firewall may have been opened meanwhile, so what the port said or was asked before does not count.</summary>
    private void CheckAgain(Inquiry inquiry)
    {
        if (inquiry.Fate == Fate.Rejected || inquiry is { Fate: Fate.Unknown, WasChecked: true })
        {
            inquiry.Fate = Fate.Unknown;
            Check(inquiry);
        }
    }

    /// <param name="attempts">How many checks may follow each other. A machine that limits its ICMP errors can leave a whole one unanswered.</param>
    private void Check(Inquiry inquiry, int attempts = 2)
    {
        var hadContact = !_lackingContact.Contains(inquiry);
        inquiry.WasChecked = true;
        member.Paths.CheckPort(inquiry.Closure.Process, Checked);

        void Checked(PortVerdict port)
        {
            // There was contact with a third member during this check, and so a later check has begun.
            if (
                !hadContact
                && !_lackingContact.Contains(inquiry)
                && inquiry.Fate != Fate.Heard
                && IsOpen(inquiry)
            )
            {
                return;
            }

            // This machine's own firewall has stopped the datagram, and may well reject those of the others too.
            if (port == PortVerdict.Forbidden && inquiry.Fate is Fate.Unknown or Fate.Rejected)
            {
                inquiry.Fate = Fate.Rejected;
                Tell(inquiry);
                return;
            }

            if (port == PortVerdict.Closed && inquiry.Fate is Fate.Unknown or Fate.Rejected)
            {
                inquiry.Fate = hadContact ? Fate.Ended : Fate.Rejected;
            }

            Tell(inquiry);

            if (inquiry.Fate == Fate.Unknown && attempts > 1 && IsOpen(inquiry))
            {
                Check(inquiry, attempts - 1);
            }

            // A firewall cannot close a connection in order, so such an end shows that none surrounds this member.
            if (inquiry is { Fate: Fate.Ended, Closure.WasReset: false })
            {
                NoteContact([.. _lackingContact]);
            }
        }
    }

    private bool IsOpen(Inquiry inquiry) =>
        _inquiries.GetValueOrDefault(AddressOf(inquiry.Closure.Process)) == inquiry;

    private void Tell(Inquiry inquiry)
    {
        var fate = inquiry.Fate;
        post(messenger => messenger.Evidence.Examined(inquiry.Closure, fate));
    }

    /// <summary>What has been found out since one closure.</summary>
    private sealed class Inquiry(Closure closure, long listensFrom)
    {
        public Closure Closure => closure;

        /// <summary>From when a packet is known to have been sent after the closure.</summary>
        public long ListensFrom => listensFrom;

        public Fate Fate { get; set; }

        public bool WasChecked { get; set; }
    }
}
