using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Swim.Host;

/// <summary>
/// Makes text from users and other members safe to print. A terminal obeys escape codes, a line break forges a log entry, and a
/// direction override reverses the text after it. The tool's <c>Printable.text</c> calls this, and <c>printable</c> in the dashboard's
/// <c>words.js</c> follows the same rule.
/// </summary>
internal static partial class PrintableText
{
    private const int MaxQuotedLength = 60;

    /// <summary>Returns the text on one line, with each control or formatting character written as an escape, such as <c>\u202E</c>.</summary>
    public static string Of(string text)
    {
        if (!text.Any(IsHidden))
        {
            return text;
        }

        var printable = new StringBuilder();

        foreach (var character in text)
        {
            printable.Append(IsHidden(character) ? Escape(character) : character);
        }

        return printable.ToString();
    }

    /// <summary>Returns the text in quotes for an error message, and only its beginning if it is long.</summary>
    public static string Quoted(string text)
    {
        if (text.Length <= MaxQuotedLength)
        {
            return $"'{Of(text)}'";
        }

        var length = char.IsLowSurrogate(text[MaxQuotedLength]) ? MaxQuotedLength - 1 : MaxQuotedLength;
        return $"'{Of(text[..length])}...'";
    }

    /// <summary>Returns the lines of a message as one line of at most that length. If the message is longer, the line ends with an ellipsis.</summary>
    public static string Excerpt(string message, int maxLength)
    {
        var line = message.ReplaceLineEndings(" ").TrimEnd();

        if (line.Length <= maxLength)
        {
            return line;
        }

        var length = char.IsLowSurrogate(line[maxLength - 1]) ? maxLength - 2 : maxLength - 1;
        return $"{line[..length]}…";
    }

    /// <summary>Returns the text with each encryption key replaced, also one in quotes that has lost its padding.</summary>
    public static string WithoutKeys(string text) => KeyText().Replace(text, "(a key)");

    [GeneratedRegex("[A-Za-z0-9+/]{43}=|(?<=')[A-Za-z0-9+/]{43}(?=')")]
    private static partial Regex KeyText();

    // The two joiners stay, because Persian, the Indic scripts and emoji are spelled with them.
    private static bool IsHidden(char character) =>
        character is not ('\u200C' or '\u200D')
        && char.GetUnicodeCategory(character)
            is UnicodeCategory.Control
                or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator;

    private static string Escape(char character) =>
        character switch
        {
            '\n' => @"\n",
            '\r' => @"\r",
            '\t' => @"\t",
            _ => @"\u" + ((int)character).ToString("X4", CultureInfo.InvariantCulture),
        };
}
