using System.Diagnostics.CodeAnalysis;

namespace Swim;

/// <summary>
/// The identity of a member: an address that is unique in the cluster, plus a value that distinguishes this
/// generation of the member from earlier ones at that address.
/// </summary>
/// <remarks>
/// All methods must be pure. Equal identities have the same address, and identities with the same address
/// have the same address hash code. The default value of a struct is not a valid identity. Of two different
/// identities with one address, exactly one must win, whichever of the two is asked; otherwise members may
/// disagree permanently. An identity that a codec has written and read must equal the original, so compare arrays and lists by their
/// contents. The constructor of a member checks these rules for its own identity, and <see cref="SwimTraceCheck"/> for several identities.
/// Corresponds to foca's <c>Identity</c>.
/// </remarks>
/// <typeparam name="TSelf">The type of the identity itself.</typeparam>
public interface IIdentity<TSelf> : IEquatable<TSelf>
    where TSelf : IIdentity<TSelf>
{
    /// <summary>
    /// Returns whether <paramref name="other"/> has the same address as this identity, in any generation.
    /// </summary>
    /// <param name="other">Another identity, or an equal one.</param>
    bool HasSameAddress(TSelf other);

    /// <summary>
    /// Returns a hash code of the address alone, which should be the same in every process.
    /// </summary>
    /// <remarks>
    /// Do not use <see cref="HashCode"/> or <see cref="string.GetHashCode()"/>, which differ between
    /// processes. Members compare their tables by ranges of these codes. If the codes differ, the cluster
    /// still works, but members exchange all records where a few would do.
    /// </remarks>
    int GetAddressHashCode();

    /// <summary>
    /// Creates a newer identity for the same address, which wins over this one. A member that has to replace
    /// its identity after it was declared Down rejoins with it.
    /// </summary>
    /// <param name="renewed">The new identity.</param>
    /// <returns>False if this kind of identity cannot renew itself.</returns>
    bool TryRenew([MaybeNullWhen(false)] out TSelf renewed);

    /// <summary>
    /// Creates a newer identity for the same address, which wins over both this one and
    /// <paramref name="rival"/>.
    /// </summary>
    /// <remarks>
    /// A member needs this when it restarts with a clock that is behind, so that others know a newer identity
    /// at its address. The default implementation renews this identity until it wins, at most 4,096 times.
    /// If that is not enough, it returns false, and the member cannot join until the others have forgotten the
    /// rival. Implement the method if your generations come from a clock.
    /// </remarks>
    /// <param name="rival">Another identity with the same address, which wins over this one.</param>
    /// <param name="renewed">The new identity.</param>
    /// <returns>False if this kind of identity cannot renew itself, or no identity wins over the rival.</returns>
    bool TryRenewAbove(TSelf rival, [MaybeNullWhen(false)] out TSelf renewed)
    {
        // The rival comes from the network, so its lead must not decide how long a step takes.
        const int MaxRenewals = 4096;

        if (!TryRenew(out renewed))
        {
            return false;
        }

        for (var count = 1; renewed.Equals(rival) || !renewed.WinsAddressConflict(rival); count++)
        {
            var latest = renewed;

            if (count == MaxRenewals || !latest.TryRenew(out renewed))
            {
                renewed = default;
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Returns whether this identity is newer than <paramref name="other"/>, and so replaces it at their
    /// common address.
    /// </summary>
    /// <param name="other">A different identity with the same address.</param>
    bool WinsAddressConflict(TSelf other);
}
