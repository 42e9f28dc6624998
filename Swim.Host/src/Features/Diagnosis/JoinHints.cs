using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Finds out why no seed lets this member in, as far as it can tell.</summary>
/// <param name="board">Gets the hints.</param>
/// <param name="self">The identity of the member.</param>
/// <param name="local">The endpoint at which it listens.</param>
internal sealed class JoinHints(HintBoard board, Func<NodeIdentity> self, IPEndPoint local)
{
    // Seeds that start together with this member may need that long, and packets get lost: with the default waits some 8 s.
    private const int PatientRounds = 5;

    private static readonly SwimHintKind[] Kinds =
    [
        SwimHintKind.NoAnswer,
        SwimHintKind.Refused,
        SwimHintKind.WrongAddress,
    ];

    private IReadOnlyList<NodeIdentity> _seeds = [];

    // Hears this member at another address than the one that it advertises.
    private NodeIdentity _seenFrom;

    // How often the seeds were asked, and how often they had been when this member was refused last.
    private int _rounds;
    private int _refusedAt = -PatientRounds;

    private bool _hasJoined;

    /// <summary>Whether this member has seeds, and never reached one. Any thread may read it.</summary>
    public bool IsUnanswered { get; private set; }

    /// <summary>This member starts.</summary>
    /// <param name="hasSeeds">Whether it has seeds; null if only a lookup or a provider can tell.</param>
    public void Begin(bool? hasSeeds)
    {
        IsUnanswered = hasSeeds == true;
        board.Set(
            SwimHintKind.NoSeeds,
            "",
            hasSeeds == false
                ? $"This member has no seeds to ask, so it begins a cluster of its own. Others can join it at {self().EndPoint}. To join a cluster, set Seeds to the address of one of its members."
                : null
        );
    }

    /// <summary>This member knows no other, and asked these seeds.</summary>
    /// <param name="seeds">The seeds.</param>
    /// <param name="unresolved">The other seeds, whose names cannot be resolved.</param>
    public void Asked(IReadOnlyList<NodeIdentity> seeds, IReadOnlyList<string> unresolved)
    {
        _seeds = seeds;
        _rounds++;

        if (!_hasJoined && (seeds.Count + unresolved.Count > 0 || _rounds >= PatientRounds))
        {
            Begin(hasSeeds: seeds.Count + unresolved.Count > 0);
        }

        var names = string.Join(", ", seeds.Take(5).Select(seed => seed.EndPoint));

        if (_rounds - _refusedAt < PatientRounds)
        {
            return;
        }

        if (seeds.Count == 0)
        {
            if (_rounds >= PatientRounds && unresolved.Count > 0)
            {
                Explain(
                    SwimHintKind.NoAnswer,
                    $"No seed can be asked, as these names cannot be resolved: {string.Join(", ", unresolved.Take(5))}. Correct Seeds, or the name server."
                );
            }

            return;
        }

        if (!seeds.Any(CanSendTo))
        {
            Explain(SwimHintKind.NoAnswer, OtherFamily(names));
        }
        else if (
            IPAddress.IsLoopback(local.Address)
            && _rounds > 1
            && !seeds.Any(seed => IPAddress.IsLoopback(seed.EndPoint.Address))
        )
        {
            Explain(
                SwimHintKind.NoAnswer,
                $"No seed answers ({names}), and this member listens at {local}, which reaches no other machine. Set Bind to :{local.Port} for all addresses of this one."
            );
        }
        else if (_rounds >= PatientRounds && _seenFrom.Port != 0)
        {
            Explain(
                SwimHintKind.WrongAddress,
                $"{_seenFrom.EndPoint} hears this member, but its answers do not arrive: they go to {self().EndPoint}, the address that this member advertises. Set Advertise to the address at which others reach it, and let UDP through to its port."
            );
        }
        else if (_rounds >= PatientRounds)
        {
            Explain(
                SwimHintKind.NoAnswer,
                $"No seed answers ({names}). Does a member run there, do firewalls let UDP through in both directions, and does it reach this member at {self().EndPoint}? If it does not, set Advertise."
            );
        }
    }

    /// <summary>Whether this member waits for an answer from there.</summary>
    public bool IsSeed(NodeIdentity source) => _seeds.Any(seed => seed.HasSameAddress(source));

    /// <summary>A seed has another cluster.</summary>
    public void BelongsToOther(NodeIdentity seed) =>
        Refused(
            $"The seed {seed.EndPoint} belongs to a cluster with another name, and refuses this member. Set ClusterName to the name of that cluster, or correct Seeds."
        );

    /// <summary>Another member says something of a packet of this one, as anyone can.</summary>
    public void HandleNotice(PacketNotice notice, NodeIdentity source)
    {
        if (notice.Reason == SwimError.NotEncrypted)
        {
            Refused(
                $"{source.EndPoint} refuses the packets of this member, which are not encrypted. Give this member the keys of the cluster (KeysFile or Keys)."
            );
        }
        else if (notice.Reason == SwimError.UnknownKey)
        {
            var advice =
                notice.Used == 0
                    ? "it has no keys. Start this member without keys, or give that one the same"
                    : $"it uses {notice.Used:x8}. Copy the keys of a member";
            Refused(
                $"{source.EndPoint} refuses the packets of this member, as it does not have their key {notice.Refused:x8}; {advice} (KeysFile or Keys)."
            );
        }
        else if (_rounds > 0 && _seenFrom.Port == 0)
        {
            _seenFrom = source;
        }
    }

    /// <summary>This member knows another one, or takes no part any more.</summary>
    public void End()
    {
        _hasJoined = true;
        Begin(hasSeeds: null);
        _seeds = [];
        _seenFrom = default;
        _rounds = 0;
        _refusedAt = -PatientRounds;

        foreach (var kind in Kinds)
        {
            board.End(kind);
        }
    }

    private void Refused(string text)
    {
        _refusedAt = _rounds;
        Explain(SwimHintKind.Refused, text);
    }

    /// <summary>Gives a hint in the place of those that knew less.</summary>
    private void Explain(SwimHintKind kind, string text)
    {
        if (!board.IsNews(kind))
        {
            return;
        }

        foreach (var other in Kinds)
        {
            board.End(other);
        }

        board.Add(kind, text);
    }

    private string OtherFamily(string seeds) =>
        local.AddressFamily == AddressFamily.InterNetwork
            ? $"The seeds have IPv6 addresses ({seeds}), and this member listens at IPv4 only ({local}). Set Bind to an IPv6 address, such as [::]:7946, or name IPv4 addresses in Seeds."
            : $"The seeds have IPv4 addresses ({seeds}), and this member listens at IPv6 only ({local}). Set Bind to an IPv4 address, or name IPv6 addresses in Seeds.";

    private bool CanSendTo(NodeIdentity seed) =>
        local.AddressFamily == AddressFamily.InterNetwork
            ? seed.IsIPv4
            : !seed.IsIPv4 || local.Address.Equals(IPAddress.IPv6Any);
}
