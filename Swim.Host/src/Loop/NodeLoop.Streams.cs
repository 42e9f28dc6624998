namespace Swim.Host;

/// <content>R16.8: what goes over a stream because datagrams may not get through.</content>
internal sealed partial class NodeLoop
{
    // A name may stand for more seeds than this member may have connections. They take turns.
    private const int MaxSeedsOverStreams = 16;

    // A member whose datagrams get through receives two in a probe period, and at least one in eight (R14.1).
    private const int SilentPeriods = 8;

    // Where datagrams get through a local network, the answer comes sooner, and no connection is opened in vain.
    private static readonly TimeSpan DatagramHeadStart = TimeSpan.FromMilliseconds(5);

    // The seeds that were asked last, those of them that are to be asked over streams, and when.
    private IReadOnlyList<NodeIdentity> _seeds = [];
    private readonly List<NodeIdentity> _silentSeeds = [];
    private long _silentSeedsDueAt = long.MaxValue;
    private int _seedTurn;

    private long? _lastDatagramAt;
    private AnnounceBy _announceBy;

    private enum AnnounceBy
    {
        Datagram,
        Stream,
        Both,
    }

    // Without probes over streams (R16.5) a member that joined over one would not stay.
    private bool CanDoWithoutDatagrams => _streams is not null && _instance.Config.Syncs;

    private bool HearsNoDatagrams =>
        _lastDatagramAt is not { } last
        || _clock.GetElapsedTime(last) > SilentPeriods * _instance.Config.ProbePeriod;

    /// <summary>
    /// These seeds were asked by datagram, but for the active members. Those that stay silent are asked over streams. To be
    /// called on the loop.
    /// </summary>
    public void ExpectAnswers(IReadOnlyList<NodeIdentity> seeds)
    {
        if (!CanDoWithoutDatagrams || _silentSeedsDueAt != long.MaxValue)
        {
            return;
        }

        _seeds = seeds;
        _silentSeedsDueAt =
            _clock.GetTimestamp() + (long)(DatagramHeadStart.TotalSeconds * _clock.TimestampFrequency);

        while (_silentSeeds.Count < Math.Min(seeds.Count, MaxSeedsOverStreams))
        {
            _seedTurn = (_seedTurn + 1) % seeds.Count;
            _silentSeeds.Add(seeds[_seedTurn]);
        }
    }

    /// <summary>A refusal is an answer too: a stream would get the same one.</summary>
    private void HearDatagram(NodeIdentity source)
    {
        _lastDatagramAt = _clock.GetTimestamp();

        for (var index = _silentSeeds.Count - 1; index >= 0; index--)
        {
            if (_silentSeeds[index].HasSameAddress(source))
            {
                _silentSeeds.RemoveAt(index);
            }
        }
    }

    private void AskSilentSeeds()
    {
        if (_clock.GetTimestamp() < _silentSeedsDueAt)
        {
            return;
        }

        if (
            _instance.Snapshot.ConnectionState != ConnectionState.Defunct
            && (HearsNoDatagrams || !_seeds.Any(IsActive))
        )
        {
            _announceBy = AnnounceBy.Stream;

            foreach (var seed in _silentSeeds.Where(seed => !IsActive(seed)))
            {
                _instance.Announce(seed, this);
            }

            _announceBy = AnnounceBy.Datagram;
        }

        _silentSeeds.Clear();
        _silentSeedsDueAt = long.MaxValue;
    }

    private bool IsActive(NodeIdentity address) =>
        _instance.Snapshot.TryGetMember(address, out var member) && member.IsActive;

    /// <summary>Timers ask Down members whether they are back (R8.4, R15.2).</summary>
    private SwimError Fire(SwimTimer<NodeIdentity> timer)
    {
        _announceBy = CanDoWithoutDatagrams && HearsNoDatagrams ? AnnounceBy.Both : AnnounceBy.Datagram;
        var error = _instance.HandleTimer(timer, this);
        _announceBy = AnnounceBy.Datagram;
        return error;
    }

    /// <summary>Sends a packet that the core made to fit a datagram.</summary>
    private void Route(NodeIdentity destination, ReadOnlySpan<byte> packet)
    {
        if (_asking is not null && destination == _asker)
        {
            _streams?.Send(destination, _guard.Wrap(destination, packet, PacketChannel.Stream), _asking);
            return;
        }

        if (_announceBy != AnnounceBy.Datagram && HeaderOf(packet)?.Kind == MessageKind.Announce)
        {
            var envelope = _guard.Wrap(destination, packet, PacketChannel.Stream);
            _streams?.Send(destination, envelope, null, StreamPurpose.Announce);
        }

        if (_announceBy != AnnounceBy.Stream)
        {
            _transport.Send(destination, _guard.Wrap(destination, packet, PacketChannel.Datagram));
        }
    }

    private PacketHeader<NodeIdentity>? HeaderOf(ReadOnlySpan<byte> packet) =>
        !_guard.IsOff
        && packet.Length > PacketFrame.Size
        && SigningCodec.Unsigned.TryDecodeHeader(packet[PacketFrame.Size..], out var header, out _)
            ? header
            : null;
}
