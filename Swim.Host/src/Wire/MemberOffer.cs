using System.Collections.Frozen;
using System.Globalization;

namespace Swim.Host;

/// <summary>
/// A member's offer: the protocols that it supports, and the topics that it receives and publishes (R20.1). The offer travels as a reserved tag.
/// </summary>
/// <param name="Capabilities">The names of the protocols that the member supports.</param>
/// <param name="Subscriptions">The names that the member receives, each with a serial number that changes when the member subscribes again.</param>
/// <param name="Publications">The topics that the member publishes.</param>
internal sealed record MemberOffer(
    IReadOnlySet<string> Capabilities,
    IReadOnlyDictionary<string, uint> Subscriptions,
    IReadOnlySet<string> Publications
)
{
    public const string TagKey = SharedItem.ReservedPrefix + "offer";

    /// <summary>The capability of a member that accepts channels.</summary>
    public const string Channels = SharedItem.ReservedPrefix + "channels";

    /// <summary>The most characters of the tag, which leaves half of the metadata to the user.</summary>
    public const int MaxLength = 32 << 10;

    private const string Version = "v1";

    // This word is no capability, because the application alone may use all the capabilities that an offer can have.
    private const string StrictWord = "strict";

    private const string OriginWord = "origin";

    public static MemberOffer None { get; } =
        new(FrozenSet<string>.Empty, FrozenDictionary<string, uint>.Empty, FrozenSet<string>.Empty);

    /// <summary>R25.5: whether the member has <see cref="SwimNodeOptions.StrictGuarantees"/>.</summary>
    public bool IsStrict { get; init; }

    /// <summary>R22.18: a text without blanks and equals signs that names the member's application and the classes of its work; null if there is none.</summary>
    public string? Origin { get; init; }

    /// <summary>R17.3: the names of the member's query handlers; empty if it has none, or does not list them.</summary>
    public IReadOnlySet<string> Queries { get; init; } = FrozenSet<string>.Empty;

    public bool SpeaksChannels => Capabilities.Contains(Channels);

    /// <summary>The same offer without its aliases, for when the tags need their room; null if it has none. It is not part of the tag.</summary>
    public MemberOffer? WithoutAliases { get; private init; }

    /// <summary>The length of the longest form of a name in the tag, with its word and its serial number.</summary>
    public static int LengthOf(string name) => Uri.EscapeDataString(name).Length + 16;

    public MemberOffer AsStrict() =>
        this with
        {
            IsStrict = true,
            WithoutAliases = WithoutAliases?.AsStrict(),
        };

    /// <summary>Adds as many of these names to the subscriptions as fit, also if the offer is then made strict.</summary>
    public MemberOffer WithAliases(IEnumerable<string> aliases)
    {
        var subscriptions = new Dictionary<string, uint>(Subscriptions, StringComparer.Ordinal);
        var room = MaxLength - AsStrict().ToTag().Length;

        foreach (var alias in aliases.Take(MessagingOptions.MaxNames - Subscriptions.Count))
        {
            room -= LengthOf(alias);

            if (room >= 0)
            {
                subscriptions.TryAdd(alias, 0);
            }
        }

        return subscriptions.Count == Subscriptions.Count
            ? this
            : this with
            {
                Subscriptions = subscriptions,
                WithoutAliases = this,
            };
    }

    public string ToTag()
    {
        IEnumerable<string> words =
        [
            .. Capabilities.Select(name => $"can={Escape(name)}"),
            .. Publications.Select(name => $"pub={Escape(name)}"),
            .. Subscriptions.Select(one => $"sub={Escape(one.Key)}={one.Value}"),
            .. Queries.Select(name => $"query={Escape(name)}"),
            .. IsStrict ? [StrictWord] : Array.Empty<string>(),
            .. Origin is null ? Array.Empty<string>() : [$"{OriginWord}={Origin}"],
        ];
        return string.Join(' ', words.Order(StringComparer.Ordinal).Prepend(Version));
    }

    /// <summary>Parses the tag. Returns null if the tag has another version, or exceeds a limit. Unknown words are ignored.</summary>
    public static MemberOffer? Parse(string tag)
    {
        if (tag.Length > MaxLength || tag.Split(' ') is not [Version, .. var words])
        {
            return null;
        }

        var capabilities = new HashSet<string>(StringComparer.Ordinal);
        var publications = new HashSet<string>(StringComparer.Ordinal);
        var subscriptions = new Dictionary<string, uint>(StringComparer.Ordinal);
        var queries = new HashSet<string>(StringComparer.Ordinal);
        string? origin = null;

        foreach (var word in words)
        {
            switch (word.Split('='))
            {
                case ["can", var name]:
                    capabilities.Add(Uri.UnescapeDataString(name));
                    break;
                case [OriginWord, var text]:
                    origin = text;
                    break;
                case ["query", var name]:
                    queries.Add(Uri.UnescapeDataString(name));
                    break;
                case ["pub", var name]:
                    publications.Add(Uri.UnescapeDataString(name));
                    break;
                case ["sub", var name, var digits]
                    when uint.TryParse(
                        digits,
                        NumberStyles.None,
                        CultureInfo.InvariantCulture,
                        out var serial
                    ):
                    subscriptions[Uri.UnescapeDataString(name)] = serial;
                    break;
            }
        }

        // The capability of the channel itself does not count toward the limit.
        var most = Math.Max(capabilities.Count - 1, Math.Max(publications.Count, subscriptions.Count));
        return most > MessagingOptions.MaxNames
            ? null
            : new MemberOffer(capabilities.AsReadOnly(), subscriptions, publications)
            {
                IsStrict = words.Contains(StrictWord),
                Origin = origin,
                Queries = queries.Count > 0 ? queries : FrozenSet<string>.Empty,
            };
    }

    // Colons and slashes are common in names, and need no escape here.
    private static string Escape(string name) =>
        Uri.EscapeDataString(name)
            .Replace("%3A", ":", StringComparison.Ordinal)
            .Replace("%2F", "/", StringComparison.Ordinal);
}
