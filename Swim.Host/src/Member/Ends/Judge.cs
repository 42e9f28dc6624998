using Swim.Core;

namespace Swim.Host;

/// <summary>
/// R16.10: the one place that decides whether a process is gone. A caller says whom it waits for. The judge has the <see cref="PortProbe"/> gather the
/// <see cref="Signs"/> that are missing, reads the <see cref="Verdicts"/>, and delivers the result. It checks only what somebody waits for, because a machine
/// limits its ICMP errors.
/// </summary>
internal sealed class Judge : Feature
{
    // Limit the checks that are under way, because each opens sockets. Probes find the other crashes, and further seeds take turns.
    private const int MaxExaminations = 32;
    private const int MaxLossChecks = 16;
    private const int MaxSeedChecks = 64;

    // A member has this share of ProbeRtt to answer a Ping before its closed ports count, which is 20 ms with the preset Lan.
    private const int SilenceDivisor = 25;

    // The least intervals between two checks of a silent member. A check that gets no answer takes about a second.
    private static readonly TimeSpan EndCheckPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LossCheckPeriod = TimeSpan.FromSeconds(5);

    private readonly HostedMember _member;
    private readonly Queue<NodeIdentity> _failedProbes = [];
    private readonly Dictionary<NodeIdentity, Examination> _examinations = [];
    private readonly HashSet<Signs> _checkedSeeds = [];
    private int _lossChecks;
    private long _lookUpAt = MemberClock.Never;

    public Judge(HostedMember member)
    {
        _member = member;
        Table = new SignTable(member, OnClosureChanged);
        Ports = new PortProbe(member);
    }

    public SignTable Table { get; }

    public PortProbe Ports { get; }

    /// <summary>Gets each verdict on a closure. A later verdict on the same closure replaces the earlier one.</summary>
    public Action<Closure, Fate>? Judged { get; set; }

    /// <summary>R17.12: the addresses at which the witness has long shown no process renewing its row. The witness sets it while the member waits.</summary>
    public NodeIdentity[] Unrenewed { get; set; } = [];

    /// <summary>Whether the member detects crashes by closed ports. That needs streams, because a closed UDP port alone proves too little.</summary>
    public bool DetectsCrashes =>
        _member.Policy.DetectsCrashes
        && _member.CanDoWithoutDatagrams
        && SwimNodeOptions.AllowsFastCrashDetection(_member.Instance.Config);

    private long Now => _member.Clock.Now;

    private SeedListing Listing => _member.Seeds.Lookups.Listing;

    /// <summary>R14.13: finds out whether a watched member has crashed, and tells the instance if it has.</summary>
    public void Examine(NodeIdentity watched) => BeginExamination(watched)?.IsOwn = true;

    /// <summary>R20.11: finds out whether the process of a closure has ended. <see cref="Judged"/> always gets a verdict, because calls wait for it.</summary>
    public void Examine(Closure closure)
    {
        var signs = Table.NoteClosure(closure);

        if (_member.Paths.TrustsClosedPort(closure.Process, wasConnected: true))
        {
            signs.IsPathTrusted = true;
            CheckClosure(signs);
        }
        else
        {
            Judged!(closure, Verdicts.FateOf(signs));
        }
    }

    /// <summary>Looks for the signs of a verdict on a silent process, and publishes it in the <see cref="Table"/>. The caller repeats the call while it waits.</summary>
    public void Await(AwaitedVerdict verdict, NodeIdentity process)
    {
        if (verdict == AwaitedVerdict.Ended)
        {
            AwaitEnd(process);
        }
        else if (!IsActive(process) && !Table.Lost.Contains(process))
        {
            AwaitLoss(Table.FindOrAdd(process));
        }
    }

    /// <summary>
    /// R17.8: checks a member or a seed that has not answered a handover, and calls back only if its address is vacant. A port that forwards only TCP looks
    /// closed too, so from now on the packets for that address are also sent over a stream. The caller should repeat its request.
    /// </summary>
    public void AwaitVacancy(NodeIdentity other, Action vacant)
    {
        if (!_member.Networks.Allows(other))
        {
            return;
        }

        var (signs, since) = (Table.FindOrAdd(other), Now);
        var path = _member.CanDoWithoutDatagrams ? _member.Paths.NoteUnanswered(other) : null;
        Ports.CheckUdp(signs, since, Conclude);

        void Conclude()
        {
            if (signs.UdpClosedAt >= since && path is null)
            {
                vacant();
            }
            else if (signs.UdpClosedAt >= since)
            {
                Ports.CheckStream(other, path!, since, vacant);
            }
        }
    }

    /// <summary>R17.12: checks the ports of these seeds, and calls back for each when <see cref="PortsOf"/> has its result.</summary>
    public void CheckSeeds(IEnumerable<NodeIdentity> seeds, Action<NodeIdentity> checkEnded)
    {
        // R18.6: nothing is sent beyond the allowed networks.
        var due = seeds
            .Where(_member.Networks.Allows)
            .Select(Table.FindOrAdd)
            .Except(_checkedSeeds)
            .OrderBy(signs => signs.PortsAt)
            .Take(MaxSeedChecks - _checkedSeeds.Count);

        foreach (var signs in due.ToList())
        {
            _checkedSeeds.Add(signs);
            Ports.CheckBoth(signs, () =>
            {
                _checkedSeeds.Remove(signs);
                checkEnded(signs.Process);
            });
        }
    }

    /// <summary>Returns what the checks of a seed have shown; null until a check has ended.</summary>
    public SeedPorts? PortsOf(NodeIdentity seed) => Table.Find(seed)?.Ports;

    public override void Probed(in SwimProbe probe)
    {
        if (probe.RoundTrip is null && DetectsCrashes)
        {
            _failedProbes.Enqueue(probe.Target);
            DueAt = 0;
        }
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        switch (SigningCodec.HeaderOf(packet))
        {
            case { Kind: MessageKind.Ack, ProbeNumber: 0, Source: var running }:
                _examinations.Remove(running);
                break;
            case { Kind: MessageKind.PingReq, ProbeNumber: Crashes.CheckNumber, Named: var target }
                when DetectsCrashes && _member.Snapshot.IsUnreachable(target):
                BeginExamination(target);
                break;
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        // The end of a listing is evidence only to a member that knows of the listing.
        if (
            occurred.Kind == SwimEventKind.MemberUp
            && _member.Seeds.Lookups.CanChange
            && !(Listing.HasListedSelf && Listing.HasListed(occurred.Identity))
        )
        {
            LookUpSoon();
        }
    }

    public override void Tick()
    {
        // R14.12: a failed probe stands for the Ping of an examination.
        while (_failedProbes.TryDequeue(out var target))
        {
            if (_member.Snapshot.IsUnreachable(target))
            {
                var examination = new Examination(Now);
                CheckPorts(target, examination, () => Conclude(target, examination));
            }
        }

        foreach (var (target, examination) in _examinations.ToList())
        {
            Advance(target, examination);
        }

        if (Now >= _lookUpAt)
        {
            _lookUpAt = MemberClock.Never;
            _member.Notice(new Finding.SeedsWanted());
        }

        DueAt = Math.Min(DueAt, _lookUpAt);
    }

    private Examination? BeginExamination(NodeIdentity target)
    {
        if (_examinations.Count < MaxExaminations && _examinations.TryAdd(target, new Examination(Now)))
        {
            DueAt = 0;
        }

        return _examinations.GetValueOrDefault(target);
    }

    /// <summary>
    /// Pings the member while its ports are checked, and believes closed ports only if it stays silent. A firewall that passes only known flows makes the
    /// ports of a running member look closed, but lets that Ping through.
    /// </summary>
    private void Advance(NodeIdentity target, Examination examination)
    {
        if (_member.IsDefunct || !IsActive(target))
        {
            _examinations.Remove(target);
            return;
        }

        if (examination.SilentUntil is null)
        {
            examination.SilentUntil = _member.Clock.After(_member.Instance.Config.ProbeRtt / SilenceDivisor);
            new PathPacket(_member, target).Send();
            CheckPorts(target, examination, () => (examination.IsChecked, DueAt) = (true, 0));
        }

        if (Now < examination.SilentUntil)
        {
            DueAt = Math.Min(DueAt, examination.SilentUntil.Value);
        }
        else if (examination.IsChecked)
        {
            _examinations.Remove(target);
            Conclude(target, examination);
        }
    }

    private void CheckPorts(NodeIdentity target, Examination examination, Action ended)
    {
        if (!_member.Paths.TrustsClosedPort(target, wasConnected: false))
        {
            ended();
            return;
        }

        var signs = examination.Signs = Table.FindOrAdd(target);
        Ports.CheckUdp(signs, examination.BeganAt, () =>
        {
            if (signs.UdpClosedAt >= examination.BeganAt)
            {
                Ports.CheckTcp(signs, _ => ended());
            }
            else
            {
                ended();
            }
        });
    }

    private void Conclude(NodeIdentity target, Examination examination)
    {
        if (examination.Signs is not { } signs || !Verdicts.HasCrashed(signs, examination.BeganAt))
        {
            return;
        }

        if (_member.Snapshot.IsUnreachable(target))
        {
            _member.Instance.PortClosed(target, _member.Runtime);
        }
        else if (examination.IsOwn)
        {
            _member.Instance.SuspectCrash(target, _member.Runtime);
        }
    }

    /// <param name="attempts">The most checks in a row. A machine that limits its ICMP errors can leave a whole check unanswered.</param>
    private void CheckClosure(Signs signs, int attempts = 2)
    {
        var (closure, contactAt) = (signs.Closure!, signs.ContactAt);
        Ports.CheckUdp(signs, contactAt ?? signs.ClosureAt, Conclude);

        void Conclude()
        {
            // A later check has begun, after a new closure or after contact with a third member.
            if (signs.Closure != closure || signs.ContactAt != contactAt)
            {
                return;
            }

            var fate = Verdicts.FateOf(signs);
            Judged!(closure, fate);

            if (fate == Fate.Unknown && attempts > 1)
            {
                CheckClosure(signs, attempts - 1);
            }
            else if (fate == Fate.Ended && !closure.WasReset)
            {
                // A firewall cannot close a connection gracefully, so such an end shows that no firewall isolates this member.
                Table.NoteContact(closedBy: Now);
            }
        }
    }

    /// <summary>Earlier checks do not count after contact with a third member, because the firewall may have been opened since.</summary>
    private void OnClosureChanged(Signs signs)
    {
        if (Verdicts.FateOf(signs) == Fate.Heard)
        {
            Judged!(signs.Closure!, Fate.Heard);
        }
        else if (signs.IsPathTrusted)
        {
            CheckClosure(signs);
        }
    }

    /// <summary>R22.5: a member that has had no job yet may have had no channel to a silent member, and so no closure.</summary>
    private void AwaitEnd(NodeIdentity process)
    {
        if (
            Table.Silences.GetValueOrDefault(process) is not { IsPortClosed: false } silence
            || Table.Find(process) is not { SilentSince: { } since } signs
            || Now < signs.NextEndCheckAt
            || !_member.Paths.TrustsClosedPort(process, wasConnected: false)
        )
        {
            return;
        }

        signs.NextEndCheckAt = _member.Clock.After(EndCheckPeriod);
        Ports.CheckUdp(signs, since, () =>
        {
            if (signs.UdpClosedAt >= since && Table.Silences.GetValueOrDefault(process) == silence)
            {
                Table.NoteEnded(process);
            }
        });
    }

    private void AwaitLoss(Signs signs)
    {
        var process = signs.Process;
        signs.SilentSince ??= Now;

        if (Now < signs.NextLossCheckAt || _lossChecks == MaxLossChecks)
        {
            return;
        }

        signs.NextLossCheckAt = _member.Clock.After(LossCheckPeriod);
        LookUpSoon();

        if (
            Now - signs.SilentSince >= Verdicts.EvidenceTime.Ticks
            && !TryDeclareLost(signs)
            && _member.Policy.DetectsCrashes
            && _member.Networks.Allows(process)
        )
        {
            _lossChecks++;
            Ports.CheckBoth(signs, () =>
            {
                _lossChecks--;
                TryDeclareLost(signs);
            });
        }
    }

    private bool TryDeclareLost(Signs signs)
    {
        var process = signs.Process;

        // A member that has started after a loss cannot have seen the listing, so it goes by its own.
        var wasListed =
            Listing.HasListedSelf
            && (
                signs.SilentSince < SignTable.StartTime.Ticks
                || signs.WasSuspectedAtStart
                || !Table.Silences.ContainsKey(process)
            );
        var unlistedFor =
            _member.Options.IsUnlisted?.Invoke(process.EndPoint) == true
                ? Verdicts.EvidenceTime
                : Listing.UnlistedFor(process, wasListed);
        var isLost = !IsActive(process) && Verdicts.IsLost(signs, unlistedFor, Now);

        if (isLost)
        {
            Table.NoteLost(process);
        }

        return isLost;
    }

    private void LookUpSoon()
    {
        _lookUpAt = Math.Min(_lookUpAt, _member.Clock.After(LossCheckPeriod));
        DueAt = Math.Min(DueAt, _lookUpAt);
    }

    private bool IsActive(NodeIdentity process) => _member.Snapshot.StandingOf(process) == Standing.Active;

    /// <summary>The question whether one member has crashed.</summary>
    private sealed class Examination(long beganAt)
    {
        public long BeganAt => beganAt;

        /// <summary>Whether this member's own watch has raised the question, and not only the request of another member.</summary>
        public bool IsOwn { get; set; }

        /// <summary>When the time to answer the Ping is over; null until that Ping is sent.</summary>
        public long? SilentUntil { get; set; }

        /// <summary>Where the answers of the ports are; null if closed ports would prove nothing on the path to the member.</summary>
        public Signs? Signs { get; set; }

        public bool IsChecked { get; set; }
    }
}
