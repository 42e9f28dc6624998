namespace Swim;

/// <summary>Creates a member for <see cref="SwimTraceCheck"/>, as your program does when a process starts.</summary>
/// <param name="address">A number from 1 to 5. Each number must give another address.</param>
/// <param name="generation">A number from 1 to 30,000. A higher number must give a newer identity, if your identities have generations.</param>
/// <param name="randomSeed">The random seed of the instance.</param>
/// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
/// <returns>A new instance, with a broadcast handler of its own if you use one.</returns>
public delegate SwimInstance<TIdentity> SwimMemberFactory<TIdentity>(
    int address,
    int generation,
    ulong randomSeed
)
    where TIdentity : IIdentity<TIdentity>;

/// <summary>
/// A property test of your own identity, codec and broadcast handler. It needs no network and no test framework, and does not wait for real time.
/// </summary>
public static class SwimTraceCheck
{
    /// <summary>
    /// Checks the contracts of your types, and then plays one random trace for each seed. In a trace, up to five members join, lose packets, leave,
    /// crash, restart and broadcast. Each packet passes your codec, and the protocol's invariants are checked after each step. At the end, all running
    /// members must list each other and no other member.
    /// </summary>
    /// <param name="createMember">Creates a member. The same arguments must give the same identity.</param>
    /// <param name="seeds">The seeds of the traces, such as <c>Enumerable.Range(1, 100)</c>.</param>
    /// <param name="createBroadcast">
    /// Creates the broadcast with a given number, from 1 on; null if you have no handler. Each broadcast must be newer than those with lower numbers.
    /// If broadcasts have subjects, such as the name of a setting, let the numbers take turns among two or three subjects.
    /// </param>
    /// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
    /// <returns>
    /// The faults of the first seed that has any; empty if there are none. Each fault is a sentence that begins with the seed that repeats it.
    /// </returns>
    /// <exception cref="ArgumentException">There is no seed.</exception>
    public static IReadOnlyList<string> FindFaults<TIdentity>(
        SwimMemberFactory<TIdentity> createMember,
        IEnumerable<int> seeds,
        Func<int, byte[]>? createBroadcast = null
    )
        where TIdentity : IIdentity<TIdentity>
    {
        ArgumentNullException.ThrowIfNull(createMember);
        ArgumentNullException.ThrowIfNull(seeds);
        var hasPlayed = false;

        foreach (var seed in seeds)
        {
            if (FaultsOf(seed, checksContracts: !hasPlayed) is [_, ..] faults)
            {
                return [.. faults.Select(fault => FormattableString.Invariant($"Seed {seed}: {fault}"))];
            }

            hasPlayed = true;
        }

        return hasPlayed
            ? []
            : throw new ArgumentException(
                "Give at least one seed, such as Enumerable.Range(1, 100).",
                nameof(seeds)
            );

        IReadOnlyList<string> FaultsOf(int seed, bool checksContracts)
        {
            try
            {
                if (checksContracts && FaultsOfContracts(createMember, createBroadcast) is [_, ..] faults)
                {
                    return faults;
                }

                return new RandomTrace<TIdentity>(seed, createMember, createBroadcast).Play() is { } fault
                    ? [fault]
                    : [];
            }
            catch (ArgumentException refusal) when (refusal.ParamName == "identity")
            {
                return [refusal.Message];
            }
#pragma warning disable CA1031 // Any exception of the user's types is a finding.
            catch (Exception exception)
#pragma warning restore CA1031
            {
                return [$"{exception.GetType().Name}: {exception.Message}\n{exception.StackTrace}"];
            }
        }
    }

    /// <summary>Returns the faults of the first type that has any, because the checks of the later types rely on the earlier ones.</summary>
    private static IReadOnlyList<string> FaultsOfContracts<TIdentity>(
        SwimMemberFactory<TIdentity> createMember,
        Func<int, byte[]>? createBroadcast
    )
        where TIdentity : IIdentity<TIdentity>
    {
        var identities = new IdentitySamples<TIdentity>(createMember);

        if (identities.FindFault() is { } ofIdentity)
        {
            return [ofIdentity];
        }

        if (
            identities.Protocol is { IsFoca: false } protocol
            && SwimCodecCheck.FindFaults(protocol.Codec, identities.All) is [_, ..] ofCodec
        )
        {
            return ofCodec;
        }

        return
            createBroadcast is not null
            && new HandlerContract<TIdentity>(createMember, createBroadcast).FindFault() is { } ofHandler
            ? [ofHandler]
            : [];
    }
}
