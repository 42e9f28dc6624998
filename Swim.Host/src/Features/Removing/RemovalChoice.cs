namespace Swim.Host;

/// <summary>Finds the member that an operator means by a name or an address, and checks that it can be removed (R23.1).</summary>
internal static class RemovalChoice
{
    private const int MaxListed = 5;

    /// <exception cref="ArgumentException">No member, or more than one, has that name or address.</exception>
    /// <exception cref="InvalidOperationException">The member is this one, or is active.</exception>
    public static MemberRecord<NodeIdentity> Choose(SwimSnapshot<NodeIdentity> snapshot, string member)
    {
        var isMeant = Matcher(snapshot, member);

        // A process that replaces a lost process often has the same name. The operator can then only mean the lost process.
        var matching = snapshot.MembershipState.Where(record => isMeant(record.Identity)).ToList();
        var gone = matching.FindAll(record => !record.IsActive);
        var awaited = gone.FindAll(record => !record.HasLeft && !snapshot.IsRemoved(record.Identity));

        return (awaited, gone, matching) switch
        {
            ([var only], _, _) => only,
            ([_, _, ..], _, _) => throw new ArgumentException(
                $"Several members that are down have the name {member}: {Addresses(awaited)}. Remove each by its address.",
                nameof(member)
            ),
            (_, [var first, ..], _) when gone.Count == matching.Count => first,
            (_, _, [_, ..]) => throw StillActive(member, matching.Find(record => record.IsActive)),
            _ when isMeant(snapshot.Identity) => throw new InvalidOperationException(
                $"{member} is the member that was asked, which cannot remove itself. Make it leave instead."
            ),
            _ => throw Unknown(snapshot, member),
        };
    }

    private static Func<NodeIdentity, bool> Matcher(SwimSnapshot<NodeIdentity> snapshot, string text)
    {
        if (NodeIdentity.TryParse(text, out var identity))
        {
            return other => other == identity;
        }

        var (host, port) = AddressText.Split(text, AddressText.DefaultPort);
        var address = NodeIdentity.TryParse($"{host}:{port}#0", out var parsed) ? parsed : default;
        return other => other.HasSameAddress(address) || snapshot.SummaryOf(other).Name == text;
    }

    private static InvalidOperationException StillActive(string member, MemberRecord<NodeIdentity> record) =>
        new(
            record.Status == MemberStatus.Suspect
                ? $"{member} is suspected and not yet down. Try again in a few seconds."
                : $"{member} is alive, and only a member that is down can be removed. Make it leave, or if it has just ended, try again in a few seconds."
        );

    private static ArgumentException Unknown(SwimSnapshot<NodeIdentity> snapshot, string member)
    {
        var down = snapshot
            .MembershipState.Where(record =>
                !record.IsActive && !record.HasLeft && !snapshot.IsRemoved(record.Identity)
            )
            .ToList();
        var advice =
            down.Count > 0
                ? $"These are down: {Addresses(down)}."
                : "It knows of none that is down; one that has run for longer may.";
        return new(
            $"This member knows no member with the name or address '{member}'. {advice}",
            nameof(member)
        );
    }

    private static string Addresses(List<MemberRecord<NodeIdentity>> records) =>
        string.Join(", ", records.Take(MaxListed).Select(record => record.Identity.EndPoint))
        + (records.Count > MaxListed ? $" and {records.Count - MaxListed} more" : "");
}
