using System.Text;
using System.Text.RegularExpressions;

namespace Swim.FaultSimulation;

/// <summary>
/// Helps the tests that hold the exact bytes that a release writes and reads. Members of that release are in clusters with later ones, so such a test
/// is never corrected by changing its bytes.
/// </summary>
internal static partial class GoldenBytes
{
    /// <summary>Reads bytes in hexadecimal and UTF-8 texts in single quotes. Two slashes begin a comment.</summary>
    public static byte[] Parse(string listing) =>
        [.. Token().Matches(listing).SelectMany(token => BytesOf(token.Value))];

    /// <summary>Asserts that the bytes equal the listing. The comparison is of hexadecimal texts, so that a failure shows where the bytes differ.</summary>
    public static void AssertEqual(string listing, ReadOnlySpan<byte> actual) =>
        Assert.Equal(Convert.ToHexStringLower(Parse(listing)), Convert.ToHexStringLower(actual));

    public static NodeIdentity Identity(string text) =>
        NodeIdentity.TryParse(text, out var identity) ? identity : throw new FormatException(text);

    private static byte[] BytesOf(string token) =>
        token switch
        {
            ['/', '/', ..] => [],
            ['\'', .. var text, '\''] => Encoding.UTF8.GetBytes(text),
            _ => Convert.FromHexString(token),
        };

    [GeneratedRegex(@"//.*|'[^']*'|\S+")]
    private static partial Regex Token();
}
