using System.Text.Json;

namespace Swim.Host;

/// <summary>
/// Makes the report that <c>swim doctor</c> asks for: the hints and the advice of this member, and the peers that it cannot reach over UDP or TCP.
/// <para>
/// The member sends each tested peer an Announce by datagram and another over a stream. Members of every release answer with a Feed over the same transport
/// (R16.8), so the Feed proves that this transport works in both directions.
/// </para>
/// </summary>
internal sealed class Checkup(
    HostedMember member,
    HintBoard hints,
    Func<IReadOnlyList<(string Id, string Text)>> readAdvice
) : Feature
{
    /// <summary>How long a member takes at most for its report.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(3);

    /// <summary>The call by which the doctor has a member that forwards requests test the HTTP ports of its peers. The reply is a <see cref="CheckupReport"/>.</summary>
    public const string HttpCallName = "swim.forwarding.checkup/1";

    // The most peers that one member tests. If all members report, each is tested equally often, and the cost per member does not grow with the cluster.
    private const int MaxTried = 16;
    private const int MaxWaitingAskers = 16;

    // How often an Announce is sent at most. It is unlikely that this many datagrams are all lost by chance.
    private const int Rounds = 6;

    private readonly List<Action<ReadOnlyMemory<byte>>> _askers = [];
    private readonly Dictionary<NodeIdentity, FailedCarriers> _unanswered = [];
    private int _tried;
    private int _round;

    /// <summary>Starts a checkup, and passes the report to the callback in a later tick. Callers that ask while a checkup runs share its report.</summary>
    public void Answer(Action<ReadOnlyMemory<byte>> answer)
    {
        if (_askers.Count == 0)
        {
            ChooseMembers();
            _round = 0;
            DueAt = 0;
        }

        if (_askers.Count < MaxWaitingAskers)
        {
            _askers.Add(answer);
        }
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        if (
            _unanswered.Count == 0
            || SigningCodec.HeaderOf(packet) is not { Kind: MessageKind.Feed, Source: var source }
            || !_unanswered.Remove(source, out var carriers)
        )
        {
            return;
        }

        carriers &= channel == PacketChannel.Stream ? ~FailedCarriers.Tcp : ~FailedCarriers.Udp;

        if (carriers != FailedCarriers.None)
        {
            _unanswered[source] = carriers;
        }
        else if (_unanswered.Count == 0)
        {
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        if (_unanswered.Count == 0 || _round == Rounds || member.IsDefunct)
        {
            Report();
            return;
        }

        _round++;
        DueAt = member.Clock.After(Duration / Rounds);

        foreach (var (other, carriers) in _unanswered)
        {
            if (carriers.HasFlag(FailedCarriers.Udp))
            {
                member.Instance.Announce(other, member.Runtime);
            }

            if (carriers.HasFlag(FailedCarriers.Tcp))
            {
                member.AnnounceOverStream(other);
            }
        }
    }

    /// <summary>Chooses the peers to test, which are those that follow a member in the order of addresses.</summary>
    public static IEnumerable<NodeIdentity> ChoosePeers(NodeIdentity own, IEnumerable<NodeIdentity> peers)
    {
        return peers
            .OrderBy(other => Position(other).CompareTo(Position(own)) < 0)
            .ThenBy(Position)
            .Take(MaxTried);

        static (UInt128, int) Position(NodeIdentity identity) => (identity.AddressBits, identity.Port);
    }

    private void ChooseMembers()
    {
        var carriers = FailedCarriers.Udp | (member.Options.Streams ? FailedCarriers.Tcp : 0);

        foreach (
            var other in ChoosePeers(
                member.Identity,
                member.Snapshot.Members.Select(record => record.Identity)
            )
        )
        {
            _unanswered[other] = carriers;
        }

        _tried = _unanswered.Count;
    }

    private void Report()
    {
        // A peer that has left or restarted during the checkup says nothing about the network.
        var snapshot = member.Snapshot;
        var failures = _unanswered
            .Where(pair => snapshot.StandingOf(pair.Key) == Standing.Active)
            .Select(pair => (pair.Key, pair.Value));
        var report = new CheckupReport(_tried, [.. failures], FindingsOf(hints.Read()))
        {
            Advice = AdviceOf(readAdvice()),
        };
        _unanswered.Clear();
        _askers.ForEach(asker => asker(report.Encode()));
        _askers.Clear();
    }

    /// <summary>
    /// Converts hints to findings, one for each id, with the causes first. The hint NoSeeds is left out, because the check no-seeds decides whether that is a
    /// mistake.
    /// </summary>
    public static List<CheckupFinding> FindingsOf(IEnumerable<SwimHint> hints) =>
        [
            .. hints
                .Where(hint => hint.Kind != SwimHintKind.NoSeeds)
                .Select(FindingOf)
                .DistinctBy(finding => finding.Id)
                .OrderByDescending(finding => finding.IsCause),
        ];

    public static List<CheckupFinding> AdviceOf(IEnumerable<(string Id, string Text)> advice) =>
        [.. advice.Select(one => new CheckupFinding(one.Id, IsCause: false, one.Text))];

    private static CheckupFinding FindingOf(SwimHint hint) =>
        hint.Kind == SwimHintKind.CheckFailed && hint.Text.Split(": ", 2) is [var id, var text]
            ? new(id, IsCause: false, text)
            : new(JsonNamingPolicy.KebabCaseLower.ConvertName($"{hint.Kind}"), hint.IsCause, hint.Text);
}
