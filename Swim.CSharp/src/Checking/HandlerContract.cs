using Swim.Core;

namespace Swim;

/// <summary>The rules of <see cref="IBroadcastHandler{TIdentity, TKey}"/> and of its keys (R8.7, R9.5), which are tried on new handlers.</summary>
internal sealed class HandlerContract<TIdentity>(
    SwimMemberFactory<TIdentity> createMember,
    Func<int, byte[]> createBroadcast
)
    where TIdentity : IIdentity<TIdentity>
{
    private const int Samples = 8;

    private readonly TIdentity _sender = createMember(2, 1, 1).Identity;
    private readonly Dictionary<int, byte[]> _broadcasts = Enumerable
        .Range(1, Samples)
        .ToDictionary(number => number, createBroadcast);

    /// <summary>Returns the first broken rule as a sentence, or null.</summary>
    public string? FindFault() =>
        NewHandler() is NoBroadcasts<TIdentity>
            ? "The members have no broadcast handler. Create them with WithCustomBroadcast."
            : FaultOfVerdicts(isLocal: false)
                ?? FaultOfVerdicts(isLocal: true)
                ?? FaultsOfKeys().FirstOrDefault()
                ?? FaultOfFilter();

    private BroadcastAdapter<TIdentity> NewHandler() => createMember(1, 1, 1).Broadcasts;

    private BroadcastVerdict Receive(
        BroadcastAdapter<TIdentity> handler,
        int number,
        out BroadcastKey? key
    ) => handler.Receive(_broadcasts[number], isLocal: false, _sender, out key);

    private string? FaultOfVerdicts(bool isLocal)
    {
        var handler = NewHandler();
        var origin = isLocal ? "from its own member" : "from another member";

        for (var number = 1; number <= Samples; number++)
        {
            if (FaultOfNew(handler, number, isLocal) is { } fault)
            {
                return $"The handler gets the new broadcast {number} {origin}, and {fault}";
            }

            for (var repeated = number; repeated >= 1; repeated--)
            {
                if (Receive(handler, repeated, out _) is not BroadcastVerdict.Stale and var verdict)
                {
                    return $"The handler calls broadcast {repeated} {verdict} when gossip repeats it, although it has got that broadcast {origin}. "
                        + "Return Stale for what is known or outdated, which ends the gossip.";
                }
            }
        }

        return null;
    }

    private string? FaultOfNew(BroadcastAdapter<TIdentity> handler, int number, bool isLocal)
    {
        try
        {
            return handler.Receive(_broadcasts[number], isLocal, isLocal ? default : _sender, out _) switch
            {
                BroadcastVerdict.Fresh => null,
                BroadcastVerdict.Stale =>
                    "calls it stale. Return Fresh for it. Members must not share a handler's state, and each broadcast must be newer than those before it.",
                _ => "calls it invalid, or calls it fresh and gives it no key.",
            };
        }
        catch (NullReferenceException exception) when (isLocal)
        {
            return $"throws {exception.GetType().Name}. A local broadcast has no sender.";
        }
    }

    private IEnumerable<string> FaultsOfKeys() =>
        from first in _broadcasts.Keys
        from second in _broadcasts.Keys
        where first != second
        let fault = FaultOfKeys(first, second)
        where fault is not null
        select fault;

    /// <summary>Compares the keys of two broadcasts that one handler gets in this order.</summary>
    private string? FaultOfKeys(int first, int second)
    {
        var handler = NewHandler();
        Receive(handler, first, out var firstKey);
        Receive(handler, second, out var secondKey);

        if (firstKey is null || secondKey is null)
        {
            return null;
        }

        return (secondKey.Invalidates(firstKey), IsFreshAfter(first, second)) switch
        {
            (true, true) =>
                $"The key of broadcast {second} invalidates the key of broadcast {first}, which the handler still calls fresh after it. "
                    + "Invalidates must be true only for a broadcast that is outdated, or else that broadcast is lost.",
            (false, false) when firstKey.Invalidates(secondKey) =>
                $"The key of the outdated broadcast {first} invalidates the key of broadcast {second}. Invalidates must be true for the newer key.",
            _ => null,
        };
    }

    private bool IsFreshAfter(int number, int earlier)
    {
        var handler = NewHandler();
        Receive(handler, earlier, out _);
        return Receive(handler, number, out _) == BroadcastVerdict.Fresh;
    }

    private string? FaultOfFilter()
    {
        var members = Enumerable
            .Range(1, RandomTrace<TIdentity>.Addresses)
            .Select(address => createMember(address, 1, 1))
            .ToList();

        return members.Any(one =>
            members.Any(other => other != one && one.Broadcasts.ShouldAdd(other.Identity))
        )
            ? null
            : "ShouldAddBroadcastData returns false or throws for all members, so no broadcast is ever sent.";
    }
}
