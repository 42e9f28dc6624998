namespace Swim;

/// <summary>Identities of several addresses and generations, for the rules of R1.1 that a single identity cannot show.</summary>
internal sealed class IdentitySamples<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    // The larger numbers reveal a codec that writes only one byte, and a comparison of texts.
    private static readonly int[] Generations = [1, 2, 10, 300, 30_000];

    // For each address, its identities from the oldest to the newest.
    private readonly TIdentity[][] _byAddress;

    public IdentitySamples(SwimMemberFactory<TIdentity> createMember)
    {
        _byAddress =
        [
            .. Enumerable
                .Range(1, RandomTrace<TIdentity>.Addresses)
                .Select(address =>
                    Array.ConvertAll(Generations, generation => createMember(address, generation, 1).Identity)
                ),
        ];
        Protocol = createMember(1, 1, 1).Wire;
    }

    public WireProtocol<TIdentity> Protocol { get; }

    public IEnumerable<TIdentity> All => _byAddress.SelectMany(identities => identities);

    /// <summary>Returns the first broken rule as a sentence, or null.</summary>
    public string? FindFault() =>
        All.Select(FaultOfOne)
            .Concat(_byAddress.SelectMany(FaultsAtOneAddress))
            .Concat(FaultsAcrossAddresses())
            .FirstOrDefault(fault => fault is not null);

    private static IEnumerable<string?> FaultsAtOneAddress(TIdentity[] identities)
    {
        foreach (var (index, older) in identities.Index())
        {
            foreach (var newer in identities.Skip(index + 1))
            {
                yield return IdentityContract.FaultAtOneAddress(older, newer) ?? FaultOfOrder(older, newer);

                // A renewal can reach the generation with which the next process starts.
                if (older.TryRenew(out var renewed))
                {
                    yield return IdentityContract.FaultAtOneAddress(renewed, newer);
                }
            }
        }
    }

    private static string? FaultOfOrder(TIdentity older, TIdentity newer)
    {
        if (older.Equals(newer))
        {
            return null;
        }

        if (!newer.WinsAddressConflict(older))
        {
            return $"WinsAddressConflict is false for '{newer}' against the earlier '{older}'. The later process must win.";
        }

        if (!older.TryRenewAbove(newer, out var above))
        {
            return null;
        }

        return above.HasSameAddress(newer) && !above.Equals(newer) && above.WinsAddressConflict(newer)
            ? null
            : $"TryRenewAbove turns '{older}' into '{above}', which does not win over the rival '{newer}'.";
    }

    private IEnumerable<string> FaultsAcrossAddresses() =>
        from first in _byAddress
        from second in _byAddress
        where first != second
        from one in first
        from other in second
        where one.HasSameAddress(other) || one.Equals(other)
        select $"HasSameAddress or Equals is true for '{one}' and '{other}', which must have different addresses. Compare the whole address.";

    private string? FaultOfOne(TIdentity identity)
    {
        // The constructor of the member has found that the codec reads this identity.
        _ = IdentityContract.TryCopy(identity, Protocol.Codec, out var copy);

        if (!identity.Equals((object)copy) || identity.GetHashCode() != copy.GetHashCode())
        {
            return $"Equals(object) or GetHashCode tells '{identity}' from its copy in a packet. Override both to agree with IEquatable.";
        }

        if (!identity.TryRenew(out var renewed))
        {
            return null;
        }

        if (renewed.Equals(identity))
        {
            return $"TryRenew returns an identity that equals '{identity}'. Raise the generation, or return false.";
        }

        return identity.TryRenew(out var again) && again.Equals(renewed)
            ? null
            : $"TryRenew gives different results for '{identity}'. It must be pure, so do not use a clock or a random number.";
    }
}
