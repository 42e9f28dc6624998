using System.Diagnostics.CodeAnalysis;

namespace Swim.Host;

/// <summary>Derives a TryParse method from a Parse method, whose exception explains the fault.</summary>
internal static class Parsing
{
    public static bool Try<T>(
        [NotNullWhen(true)] string? text,
        Func<string, T> parse,
        [NotNullWhen(true)] out T? value
    )
        where T : class
    {
        try
        {
            value = text is null ? null : parse(text);
        }
        catch (FormatException)
        {
            value = null;
        }

        return value is not null;
    }
}
