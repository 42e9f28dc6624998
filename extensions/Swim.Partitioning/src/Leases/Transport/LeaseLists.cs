using System.Globalization;
using System.IO.Hashing;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.12: tracks which leases each member has. A member's offer (the capabilities in its metadata) has room for only some lease names, so it also carries a
/// digest of the whole list. The instances of a service have the same digest, and need not ask each other. The list of any other member is fetched once for
/// each digest.
/// </summary>
/// <param name="effects">The effects of the lease keeper.</param>
/// <param name="changed">Is called when the list of another member has arrived.</param>
internal sealed class LeaseLists(IExtensionEffects effects, Action changed)
{
    private const string DigestPrefix = LeaseKeeper.TopicName + "/";

    private readonly Dictionary<NodeIdentity, OtherList> _others = [];
    private readonly Dictionary<NodeIdentity, OtherList> _silent = [];
    private readonly HashSet<LeaseId> _own = [];
    private readonly HashSet<LeaseId> _named = [];
    private HashSet<LeaseId> _announced = [];
    private LeaseId[] _shown = [];
    private ulong _digest;

    /// <summary>Whether this member's offer is outdated, because the leases have changed.</summary>
    public bool HasNews { get; private set; }

    /// <param name="isNamed">Whether the offer is to include the lease's name if there is room.</param>
    public void Add(LeaseId lease, bool isNamed)
    {
        HasNews |= _own.Add(lease);

        if (isNamed)
        {
            _named.Add(lease);
        }
    }

    public void Remove(LeaseId lease)
    {
        HasNews |= _own.Remove(lease);
        _named.Remove(lease);
    }

    /// <summary>
    /// Whether a member may have a lease. That is true while the member's list has not arrived, so that no lease is founded without the member.
    /// </summary>
    public bool MayHave(NodeIdentity member, LeaseId lease) =>
        _others.TryGetValue(member, out var other) && other.Leases?.Contains(lease) != false;

    /// <summary>Whether a member has a lease; null while the member's list has not arrived.</summary>
    public bool? Has(NodeIdentity member, LeaseId lease) =>
        _others.GetValueOrDefault(member)?.Leases?.Contains(lease);

    /// <summary>Whether a silent member is known to have had a lease when it was last heard.</summary>
    public bool Had(NodeIdentity member, LeaseId lease) =>
        _silent.GetValueOrDefault(member)?.Leases?.Contains(lease) == true;

    /// <summary>The answer to a member that fetches this one's list.</summary>
    public byte[] Encode() => ExchangeCodec.WriteList(_announced);

    /// <summary>
    /// Puts the digest into the offer, and the names of as many leases as fit. A name that the offer already has stays.
    /// </summary>
    /// <exception cref="SwimMessageException">It is the first call, and the offer has no room.</exception>
    public void Announce()
    {
        HasNews = false;
        _announced = [.. _own];
        _digest = DigestOf(_own);
        _shown = [.. _shown.Concat(_named).Where(_named.Contains).Distinct().Take(MessagingOptions.MaxNames)];
        effects.Topic.AdvertiseAliases(
            $"{DigestPrefix}{_digest:x16}",
            Array.ConvertAll(_shown, lease => lease.Name)
        );
    }

    /// <summary>Reads the offers of the active members, and the last ones of the silent members.</summary>
    public void ReadOffers(MemberView view)
    {
        var snapshot = view.Snapshot!;
        KeepSilent(view);

        foreach (var gone in _others.Keys.Where(one => snapshot.StandingOf(one) != Standing.Active).ToList())
        {
            _others.Remove(gone);
        }

        foreach (var member in snapshot.Members.Select(record => record.Identity))
        {
            var offer = snapshot.GetMetadata(member).Offer;
            var known = _others.GetValueOrDefault(member);

            if (!ReferenceEquals(known?.Offer, offer))
            {
                _others[member] = Read(offer, known);
            }
        }

        Fetch();
    }

    /// <summary>Asks for the lists that are missing. A call that has failed is repeated by the next call of this method.</summary>
    public void Fetch()
    {
        foreach (var (member, other) in _others.Where(one => one.Value is { Leases: null, IsAsked: false }))
        {
            other.IsAsked = true;
            effects.Call(member, ExchangeCodec.ListRequest, LeaseLink.CallTimeout, end =>
                OnReply(other, end)
            );
        }
    }

    /// <summary>Returns the sum of the hashes of the leases, which does not depend on their order.</summary>
    private static ulong DigestOf(IEnumerable<LeaseId> leases)
    {
        Span<byte> bytes = stackalloc byte[ExchangeCodec.IdSize];
        var sum = 0UL;

        foreach (var lease in leases)
        {
            ExchangeCodec.Write(bytes, lease);
            sum += XxHash3.HashToUInt64(bytes);
        }

        return sum;
    }

    private static ulong? DigestIn(MemberOffer offer) =>
        offer.Capabilities.FirstOrDefault(name => name.StartsWith(DigestPrefix, StringComparison.Ordinal))
            is { } word
        && ulong.TryParse(word[DigestPrefix.Length..], NumberStyles.AllowHexSpecifier, null, out var digest)
            ? digest
            : null;

    /// <summary>
    /// Keeps the last known lease list of each silent member. If no list has arrived, the names in the offer are used, because a silent member cannot be asked.
    /// </summary>
    private void KeepSilent(MemberView view)
    {
        foreach (var back in _silent.Keys.Where(member => !view.Silences.ContainsKey(member)).ToList())
        {
            _silent.Remove(back);
        }

        foreach (var member in view.Silences.Keys.Where(member => !_silent.ContainsKey(member)))
        {
            var offer = view.Snapshot!.GetMetadata(member).Offer;
            _silent[member] = Read(offer, _others.GetValueOrDefault(member));
            _silent[member].Leases ??= NamedIn(offer);
        }
    }

    private static HashSet<LeaseId> NamedIn(MemberOffer offer) =>
        [.. offer.Subscriptions.Keys.Select(LeaseId.Parse).OfType<LeaseId>()];

    private OtherList Read(MemberOffer offer, OtherList? known)
    {
        var named = NamedIn(offer);
        var digest = DigestIn(offer);
        var leases =
            digest is null || digest == DigestOf(named) ? named
            : digest == _digest ? _announced
            : digest == known?.Digest ? known.Leases
            : null;
        return new OtherList(offer, digest) { Leases = leases };
    }

    /// <summary>
    /// Stores a fetched list if it matches the digest in the offer. Otherwise the offer will change again, or the next call gets the right list.
    /// </summary>
    private void OnReply(OtherList other, CallEnd end)
    {
        other.IsAsked = false;

        if (
            end.Reply is { } reply
            && ExchangeCodec.ReadList(reply) is { } leases
            && DigestOf(leases) == other.Digest
        )
        {
            other.Leases = other.Digest == _digest ? _announced : leases;
            changed();
        }
    }

    /// <summary>What is known about one offer of another member.</summary>
    /// <param name="Digest">The digest in the offer; null if the offer has none.</param>
    private sealed record OtherList(MemberOffer Offer, ulong? Digest)
    {
        /// <summary>Null until the list has arrived.</summary>
        public HashSet<LeaseId>? Leases { get; set; }
        public bool IsAsked { get; set; }
    }
}
