using System.Net;
using Microsoft.Extensions.Logging;
using Swim.Host.Telemetry;

namespace Swim.Host;

/// <summary>
/// Finds the troubles of a node in what its loop learns anyway, and gives hints of them. Packets that are accepted cost nothing.
/// Only the loop of the node uses it, but for its properties and <see cref="Set"/>.
/// </summary>
internal sealed class NodeHints
{
    // Clocks are corrected by less than that all the time.
    private const double ClockToleranceSeconds = 5;

    // So long after this member first knew another one, it has heard of its former life.
    private static readonly TimeSpan Arrival = TimeSpan.FromMinutes(1);

    private readonly Func<NodeIdentity> _self;
    private readonly TimeProvider _clock;
    private readonly HintBoard _board;
    private readonly JoinHints _joining;
    private readonly LengthHints _lengths;

    // When it first knew another member, and the generation that it came to until shortly after that.
    private long? _arrivedAt;
    private ulong _generation;

    /// <param name="self">The identity of the member.</param>
    /// <param name="local">The endpoint at which it listens.</param>
    /// <param name="telemetry">Tells of its probes.</param>
    /// <param name="clock">The clock of the node.</param>
    /// <param name="logger">The log of the node.</param>
    public NodeHints(
        Func<NodeIdentity> self,
        IPEndPoint local,
        NodeTelemetry telemetry,
        TimeProvider clock,
        ILogger logger
    )
    {
        _self = self;
        _clock = clock;
        _board = new HintBoard(self, clock, logger);
        _joining = new JoinHints(_board, self, local);
        _lengths = new LengthHints(_board, () => telemetry.RecentProbes);
        telemetry.Probed += Probed;
    }

    /// <summary>The hints that hold now, the oldest first.</summary>
    public IReadOnlyList<SwimHint> Current => _board.Read();

    /// <inheritdoc cref="JoinHints.IsUnanswered"/>
    public bool IsUnanswered => _joining.IsUnanswered;

    /// <inheritdoc cref="JoinHints.Begin"/>
    public void Begin(bool? hasSeeds) => _joining.Begin(hasSeeds);

    /// <inheritdoc cref="HintBoard.Set"/>
    public void Set(SwimHintKind kind, string subject, string? text) => _board.Set(kind, subject, text);

    /// <summary>This member knows no other, and asked these seeds.</summary>
    /// <param name="seeds">The seeds.</param>
    /// <param name="unresolved">The other seeds, whose names cannot be resolved.</param>
    public void Asked(IReadOnlyList<NodeIdentity> seeds, IReadOnlyList<string> unresolved)
    {
        LookAtClock();
        _joining.Asked(seeds, unresolved);
    }

    /// <summary>Another member says something of a packet of this one.</summary>
    /// <param name="notice">What it says, or who claims to be it.</param>
    /// <param name="source">Where that came from; the default value if that is not known.</param>
    public void Told(PacketNotice notice, NodeIdentity source)
    {
        if (source.Port != 0)
        {
            _joining.Told(notice, source);
        }
    }

    /// <summary>This member refused a packet.</summary>
    /// <param name="reason">Why.</param>
    /// <param name="source">Where it came from; the default value if that is not known.</param>
    public void Refused(SwimError reason, NodeIdentity source)
    {
        var advice = reason switch
        {
            SwimError.ForeignCluster =>
                "belongs to a cluster with another name. If it is meant to join, give it the same ClusterName",
            SwimError.NotEncrypted =>
                "is not encrypted. If its sender is meant to join, give it the keys of the cluster (KeysFile or Keys)",
            SwimError.UnknownKey =>
                "is encrypted with a key that this member does not have. If its sender is meant to join, give it the keys of the cluster (KeysFile or Keys)",
            SwimError.Forged => "is damaged, or its sender does not have the key that it names",
            _ => null,
        };

        if (advice is null || source.Port == 0)
        {
            return;
        }

        if (reason == SwimError.ForeignCluster && _joining.IsSeed(source))
        {
            _joining.BelongsToOther(source);
        }
        else if (_board.IsNews(SwimHintKind.Stranger, source))
        {
            _board.Add(SwimHintKind.Stranger, $"A packet from {source.EndPoint} {advice}.", source);
        }
    }

    /// <summary>A member speaks, but no member ever reached it.</summary>
    /// <param name="member">The member.</param>
    /// <param name="text">The same in words.</param>
    public void Unreachable(NodeIdentity member, string text)
    {
        var address = AddressOf(member);

        if (_board.IsNews(SwimHintKind.WrongAddress, address))
        {
            _board.Add(SwimHintKind.WrongAddress, text, address);
        }
    }

    /// <summary>No other member answers this one.</summary>
    /// <param name="kind">Why, as far as that is known.</param>
    /// <param name="text">The same in words.</param>
    public void Isolated(SwimHintKind kind, string text)
    {
        if (_board.IsNews(kind))
        {
            _board.Add(kind, text);
        }
    }

    /// <summary>This member hears another one again, or takes no part any more.</summary>
    public void EndIsolation()
    {
        _board.End(SwimHintKind.CutOff);
        _board.End(SwimHintKind.OthersGone);
        _board.End(SwimHintKind.Silence);
    }

    /// <summary>An event of the node.</summary>
    public void Occurred(in SwimEvent<NodeIdentity> occurred)
    {
        switch (occurred.Kind)
        {
            case SwimEventKind.Active or SwimEventKind.Defunct:
                _arrivedAt ??= _clock.GetTimestamp();
                _joining.End();
                break;
            case SwimEventKind.AddressConflict when _board.IsNews(SwimHintKind.AddressConflict):
                var (self, rival) = (occurred.Before.Identity, occurred.Identity);
                _board.Add(
                    SwimHintKind.AddressConflict,
                    $"Another process uses the address {self.EndPoint} of this member: others know it as {rival}, and this one is {self}. End one of the two, or give it another address with Bind or Advertise."
                );
                break;
            case SwimEventKind.LinkImpaired
                when _board.IsNews(SwimHintKind.LostLink, AddressOf(occurred.Identity)):
                var member = AddressOf(occurred.Identity);
                _board.Add(
                    SwimHintKind.LostLink,
                    $"{member.EndPoint} answers {_self().EndPoint} only through other members, or over TCP. Let UDP through between the two, in both directions.",
                    member
                );
                break;
            case SwimEventKind.LinkRestored or SwimEventKind.MemberDown or SwimEventKind.MemberRenamed:
                _board.End(SwimHintKind.LostLink, AddressOf(occurred.Identity));
                break;
        }
    }

    private void Probed(SwimProbe probe)
    {
        LookAtClock();
        _lengths.Probed(probe);
    }

    /// <summary>
    /// The identity of a member has the time of its start (R12.12), or a later one if it had to pass a former life that was still
    /// known (R13.5). Nothing tells when the clock is set, so this looks now and then. What this member had to pass later was
    /// no former life of it: another process claimed its address, or a forger did.
    /// </summary>
    private void LookAtClock()
    {
        if (_arrivedAt is not { } arrivedAt || _clock.GetElapsedTime(arrivedAt) < Arrival)
        {
            _generation = _self().Generation;
        }

        var now = (_clock.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        var seconds = Math.Floor((_generation - now) / 1e6);

        if (seconds <= ClockToleranceSeconds)
        {
            _board.End(SwimHintKind.ClockBehind);
        }
        else if (_board.IsNews(SwimHintKind.ClockBehind))
        {
            _board.Add(
                SwimHintKind.ClockBehind,
                FormattableString.Invariant(
                    $"The clock of this machine is at least {seconds} s behind: an earlier process at {_self().EndPoint} started later than now. Set the clock, and let NTP keep it right."
                )
            );
        }
    }

    private static NodeIdentity AddressOf(NodeIdentity member) => NodeIdentity.Unknown(member.EndPoint);
}
