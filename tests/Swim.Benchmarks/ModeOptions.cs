using System.Globalization;

namespace Swim.Benchmarks;

/// <summary>The options of a mode. A mode reads those that it has and then calls <see cref="RefuseOthers"/>, because a run takes minutes.</summary>
internal sealed class ModeOptions(string[] arguments)
{
    private readonly List<string> _unread = [.. arguments.Skip(1)];

    public bool Flag(string option) => _unread.Remove(option);

    /// <exception cref="FormatException">The option has no value, or one that does not fit.</exception>
    public string? Text(string option, string need, Predicate<string>? fits = null)
    {
        var at = _unread.IndexOf(option);

        if (at < 0)
        {
            return null;
        }

        if (_unread.ElementAtOrDefault(at + 1) is not { } text || fits?.Invoke(text) == false)
        {
            throw new FormatException($"{option} needs {need}.");
        }

        _unread.RemoveRange(at, 2);
        return text;
    }

    /// <exception cref="FormatException">The value is no number within the bounds.</exception>
    public int? Number(string option, int least, int most)
    {
        var number = 0;
        return Text(option, $"a number from {least} to {most}", Fits) is null ? null : number;

        bool Fits(string text) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number)
            && number >= least
            && number <= most;
    }

    /// <exception cref="FormatException">A word of the command line was not read.</exception>
    public void RefuseOthers()
    {
        if (_unread is [var word, ..])
        {
            throw new FormatException($"{word} is not an option of this benchmark, or is given twice.");
        }
    }
}
