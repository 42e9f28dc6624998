using System.Text.RegularExpressions;

namespace Swim.Compatibility.Tests;

/// <summary>The versions of the releases. Each names a folder in <c>tests/Released</c>.</summary>
internal static class Releases
{
    public const string V459 = "0.1.0-alpha.0.459";
    public const string V698 = "0.1.0-alpha.0.698";
    public const string V887 = "0.1.0-alpha.0.887";
    public const string V1369 = "0.1.0-alpha.0.1369";
    public const string V1682 = "0.1.0-alpha.0.1682";
    public const string V1822 = "0.1.0-alpha.0.1822";

    /// <summary>All releases, the oldest first. The files that each of them stored must open.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        .. Directory
            .EnumerateDirectories(RepositoryFiles.PathOf("tests", "Released"))
            .Select(folder => Path.GetFileName(folder))
            .Where(name => char.IsAsciiDigit(name[0]))
            .OrderBy(SortKey, StringComparer.Ordinal),
    ];

    /// <summary>The only release whose programs must run, and whose members must form a cluster with today's.</summary>
    public static string Previous => All[^1];

    /// <summary>Returns the release that brought a stored format, and all later ones.</summary>
    public static IEnumerable<string> From(string version) => All.SkipWhile(each => each != version);

    public static string FolderOf(string version) => RepositoryFiles.PathOf("tests", "Released", version);

    /// <summary>Returns the key by which versions sort. Numbers are padded to one length, and the final tilde sorts 1.0.0 after 1.0.0-alpha.</summary>
    private static string SortKey(string version) =>
        Regex.Replace(version, "[0-9]+", number => number.Value.PadLeft(9, '0')) + "~";
}
