using System.Globalization;
using System.Net;

namespace Swim.Host;

/// <summary>
/// The file of the remembered members of a node, in lines of text: a head with the version, the generation of the
/// node, one endpoint per line, and at the end their count, which reveals a file that was cut off. What the node knew
/// of its last run is in comments, so that every release reads the file.
/// </summary>
internal sealed record MembersFile(ulong Generation, IReadOnlyList<IPEndPoint> Members)
{
    private const string Format = "swim-members ";
    private const string Head = $"{Format}1";

    private const string AdmittedLine = "# admitted ";
    private const string LeftLine = "# left ";

    /// <summary>The set-ups with which the node was admitted, from <see cref="SetupsOf"/>; none if it never was.</summary>
    public IReadOnlyList<string> Setups { get; init; } = [];

    /// <inheritdoc cref="FormerRun.Leavers"/>
    public IReadOnlyList<IPEndPoint> Leavers { get; init; } = [];

    public string[] Lines =>
        [
            Head,
            $"generation {Generation}",
            .. Setups.Select(setup => AdmittedLine + setup),
            .. Leavers.Select(at => LeftLine + at),
            .. Members.Select(at => $"{at}"),
            $"end {Members.Count}",
        ];

    /// <summary>R17.12: returns one text for each pair of a cluster name and a key that a node has at an address.</summary>
    public static string[] SetupsOf(
        IPEndPoint address,
        IEnumerable<string> clusters,
        IEnumerable<SwimKey> keys
    ) =>
        [
            .. from cluster in clusters
            from key in keys.Select(key => key.Id).DefaultIfEmpty("plain")
            select $"{address} {Uri.EscapeDataString(cluster)} {key}",
        ];

    /// <summary>Whether there is a text, and no member of any release wrote it.</summary>
    public static bool IsOfOtherKind(string[] lines) =>
        lines.Any(line => line.Length > 0)
        && !lines.Any(line => line.StartsWith(Format, StringComparison.Ordinal));

    /// <exception cref="FormatException">The file is damaged, or has another format; the message says where.</exception>
    public static MembersFile Parse(string[] lines)
    {
        var setups = After(AdmittedLine, lines);
        var leavers = After(LeftLine, lines)
            .Select(text => IPEndPoint.TryParse(text, out var at) ? at : null);
        lines = Array.FindAll(lines, line => line is not ([] or ['#', ..]));

        if (lines is not [Head, var own, .. var members, var end])
        {
            throw new FormatException(
                lines is [not Head and var head, ..] && head.StartsWith(Format, StringComparison.Ordinal)
                    ? $"The file begins with '{head}', and only '{Head}' can be read. Give the node a seed to join through."
                    : $"The file must begin with '{Head}'."
            );
        }

        if (
            own.Split(' ') is not ["generation", var number]
            || !ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var generation)
        )
        {
            throw new FormatException("The second line must have the generation.");
        }

        return end == $"end {members.Length}"
            ? new MembersFile(generation, Array.ConvertAll(members, EndPoint))
            {
                Setups = setups,
                Leavers = [.. leavers.OfType<IPEndPoint>()],
            }
            : throw new FormatException(
                $"The end of the file is missing: its last line must be 'end {members.Length}', the number of the members above it."
            );
    }

    /// <summary>The identity itself, or one that wins over that of the earlier process although the clock was set back (R12.12).</summary>
    public NodeIdentity Supersede(NodeIdentity identity) =>
        Generation >= identity.Generation && !MemberClock.IsOfWrongClock(Generation, identity.Generation)
            ? new NodeIdentity(identity.EndPoint, Generation + 1)
            : identity;

    private static string[] After(string start, string[] lines) =>
        [
            .. from line in lines
            where line.StartsWith(start, StringComparison.Ordinal)
            select line[start.Length..],
        ];

    private static IPEndPoint EndPoint(string line) =>
        SeedAddress.Parse(line).Literal
        ?? throw new FormatException($"Each member must be an endpoint, but '{line}' is a name.");
}
