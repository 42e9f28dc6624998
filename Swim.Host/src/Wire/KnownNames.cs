using System.Net;

namespace Swim.Host;

/// <summary>Puts the name of a member before its address, as in <c>shop-1 (10.0.0.1:7946)</c>, because operators know members by name.</summary>
/// <param name="snapshot">The members that are known.</param>
/// <param name="ownName">The name of the snapshot's own member, which briefly has no metadata when its identity changes.</param>
internal sealed class KnownNames(SwimSnapshot<NodeIdentity> snapshot, string? ownName = null)
{
    /// <summary>The printable name of a member; null if none is known.</summary>
    public string? NameOf(NodeIdentity member)
    {
        var name = snapshot.SummaryOf(member).Name ?? (member == snapshot.Identity ? ownName : null);
        return name is null ? null : PrintableText.Of(name);
    }

    /// <summary>The name and the address of a member, or only the address if no name is known.</summary>
    public string Describe(NodeIdentity member) =>
        NameOf(member) is { } name ? $"{name} ({member.EndPoint})" : $"{member.EndPoint}";

    /// <summary>
    /// Returns the sentence with each member's name inserted before the first mention of its address or identity. An identity keeps its generation only if
    /// the sentence has another identity with the same address.
    /// </summary>
    public string InsertInto(string sentence)
    {
        var words = sentence.Split(' ');
        var named = new HashSet<NodeIdentity>();
        var identities = words.Select(IdentityIn).OfType<NodeIdentity>().ToList();

        for (var index = 0; index < words.Length; index++)
        {
            var mention = MentionIn(words[index]);
            var before = index == 0 ? "" : words[index - 1];

            if (Find(mention, before) is not { } member)
            {
                continue;
            }

            var hasNamesake = identities.Exists(other => other != member && other.HasSameAddress(member));
            var shown = hasNamesake ? mention : $"{member.EndPoint}";
            var text = NameOf(member) is { } name && named.Add(member) ? $"{name} ({shown})" : shown;
            words[index] = text + words[index][mention.Length..];
        }

        return string.Join(' ', words);
    }

    private static string MentionIn(string word) => word.TrimEnd(',', '.', ':', ';', '?');

    private static NodeIdentity? IdentityIn(string word) =>
        word.Contains('#', StringComparison.Ordinal)
        && NodeIdentity.TryParse(MentionIn(word), out var identity)
            ? identity
            : null;

    private NodeIdentity? Find(string mention, string wordBefore)
    {
        if (!mention.Contains(':', StringComparison.Ordinal))
        {
            return null;
        }

        if (NodeIdentity.TryParse(mention, out var identity))
        {
            return identity;
        }

        // In "listens at 10.0.0.1:7946" the sentence is about the address, and not about the member.
        if (wordBefore is "address" or "at" or "on" || !IPEndPoint.TryParse(mention, out var endPoint))
        {
            return null;
        }

        if (endPoint.Equals(snapshot.Identity.EndPoint))
        {
            return snapshot.Identity;
        }

        return
            NodeIdentity.TryParse($"{endPoint}#0", out var address)
            && snapshot.TryGetMember(address, out var record)
            ? record.Identity
            : null;
    }
}

/// <summary>Names a member by what a snapshot knows.</summary>
internal static class MemberNames
{
    /// <inheritdoc cref="KnownNames.Describe"/>
    public static string Describe(this SwimSnapshot<NodeIdentity> snapshot, NodeIdentity member) =>
        new KnownNames(snapshot).Describe(member);
}
