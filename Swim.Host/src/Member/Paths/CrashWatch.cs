using Swim.Core;

namespace Swim.Host;

/// <summary>
/// Checks the ports of a member that may have crashed, and tells the instance if no process runs there. The reason is a failed probe (R14.12), or the end of
/// the watch on that member here or at another member (R14.13). Only a few members check, however large the cluster is, because a machine limits its ICMP
/// errors.
/// </summary>
internal sealed class CrashWatch(HostedMember member, PortChecks ports) : Feature
{
    // The most members that are examined at a time. Probes find the others.
    private const int MaxInquiries = 32;

    // A member has this share of ProbeRtt to answer a Ping before its ports are checked, which is 20 ms with the preset Lan.
    private const int SilenceDivisor = 25;

    private readonly Queue<(NodeIdentity Target, long BeganAt)> _failed = [];
    private readonly Dictionary<NodeIdentity, Inquiry> _inquiries = [];
    private int _dials;

    /// <summary>Whether the member detects crashes by closed ports. That needs streams, because a closed UDP port alone proves too little.</summary>
    public bool IsOn =>
        member.Options.FastCrashDetection
        && member.CanDoWithoutDatagrams
        && SwimNodeOptions.AllowsFastCrashDetection(member.Instance.Config);

    /// <summary>R14.13: finds out whether a watched member has crashed.</summary>
    public void Examine(NodeIdentity target) => InquiryInto(target)?.IsOwn = true;

    public override void Probed(in SwimProbe probe)
    {
        if (probe.RoundTrip is null && IsOn)
        {
            _failed.Enqueue((probe.Target, member.Telemetry.ProbeBeganAt));
            DueAt = 0;
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (
            occurred
                is {
                    Kind: SwimEventKind.MemberDown,
                    Cause: ChangeCause.Gossip,
                    HasAfter: true,
                    After.HasLeft: false
                }
            && IsOn
        )
        {
            DialDown(occurred.Identity);
        }
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        switch (SigningCodec.HeaderOf(packet))
        {
            case { Kind: MessageKind.Ack, ProbeNumber: 0, Source: var running }:
                _inquiries.Remove(running);
                break;
            case { Kind: MessageKind.PingReq, ProbeNumber: Crashes.CheckNumber, Named: var target }
                when IsOn && member.Snapshot.IsUnreachable(target):
                InquiryInto(target);
                break;
        }
    }

    public override void Tick()
    {
        while (_failed.TryDequeue(out var probe))
        {
            var target = probe.Target;

            if (member.Snapshot.IsUnreachable(target))
            {
                ports.CheckCrashed(target, probe.BeganAt, () =>
                    member.Instance.PortClosed(target, member.Runtime)
                );
            }
        }

        foreach (var (target, inquiry) in _inquiries.Where(one => !one.Value.IsChecking).ToList())
        {
            Advance(target, inquiry);
        }
    }

    /// <summary>
    /// R14.13: connects once to a member that others have declared Down, because their news does not say why. The result is only evidence. The UDP
    /// port is not checked, because that would use up the ICMP errors that the checks for a decision need.
    /// </summary>
    private void DialDown(NodeIdentity target)
    {
        if (_dials >= MaxInquiries || !member.Networks.Allows(target))
        {
            return;
        }

        _dials++;
        var timeout = StreamSettings.ConnectTimeoutOn(OperatingSystem.IsWindows());
        member.Begin(new CheckTcpPort(target.EndPoint, timeout), (end, _) =>
        {
            _dials--;

            if (end == DialEnd.Refused)
            {
                member.Notice(new Finding.DownMemberRefused(target));
            }
        });
    }

    private Inquiry? InquiryInto(NodeIdentity target)
    {
        if (_inquiries.Count < MaxInquiries && _inquiries.TryAdd(target, new()))
        {
            DueAt = 0;
        }

        return _inquiries.GetValueOrDefault(target);
    }

    /// <summary>
    /// Pings the member first, and checks its ports only if it stays silent. A firewall that passes only known flows makes the ports of a running member look
    /// closed, but lets that Ping through.
    /// </summary>
    private void Advance(NodeIdentity target, Inquiry inquiry)
    {
        if (member.IsDefunct || member.Snapshot.StandingOf(target) != Standing.Active)
        {
            _inquiries.Remove(target);
            return;
        }

        if (inquiry.SilentUntil is null)
        {
            inquiry.SilentUntil = member.Clock.After(member.Instance.Config.ProbeRtt / SilenceDivisor);
            new PathPacket(member, target).Send();
        }

        if (member.Clock.Now < inquiry.SilentUntil)
        {
            DueAt = Math.Min(DueAt, inquiry.SilentUntil.Value);
            return;
        }

        inquiry.IsChecking = true;
        ports.CheckBoth(target, areClosed => Conclude(target, inquiry, areClosed));
    }

    private void Conclude(NodeIdentity target, Inquiry inquiry, bool areClosed)
    {
        if (_inquiries.GetValueOrDefault(target) != inquiry || !_inquiries.Remove(target) || !areClosed)
        {
            return;
        }

        if (member.Snapshot.IsUnreachable(target))
        {
            member.Instance.PortClosed(target, member.Runtime);
        }
        else if (inquiry.IsOwn)
        {
            member.Instance.SuspectCrash(target, member.Runtime);
        }
    }

    /// <summary>The question whether one member has crashed.</summary>
    private sealed class Inquiry
    {
        /// <summary>Whether this member's own watch has raised the question, and not only the request of another member.</summary>
        public bool IsOwn { get; set; }

        /// <summary>When the time to answer the Ping is over; null until that Ping is sent.</summary>
        public long? SilentUntil { get; set; }

        public bool IsChecking { get; set; }
    }
}
