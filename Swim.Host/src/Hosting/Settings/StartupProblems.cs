namespace Swim.Host;

/// <summary>Collects what prevents a service's member from starting, so that one exception can list all of it.</summary>
internal sealed class StartupProblems
{
    private readonly List<string> _texts = [];

    public bool IsEmpty => _texts.Count == 0;

    /// <summary>Adds a problem. A key in its text is replaced, because a key in the wrong setting must not reach the log.</summary>
    public void Add(string text) => _texts.Add(PrintableText.WithoutKeys(text));

    /// <summary>Runs a check, and adds its failure. Returns whether it has passed.</summary>
    public bool Check(Action check)
    {
        try
        {
            check();
            return true;
        }
        catch (Exception exception)
            when (exception is ArgumentException or FormatException || TextFile.IsFault(exception))
        {
            Add(PrintableText.Of(exception.Message.Split(" (Parameter '")[0]));
            return false;
        }
    }

    /// <summary>Returns a value; null if making it has failed.</summary>
    public T? Try<T>(Func<T> make)
        where T : class
    {
        T? value = null;
        Check(() => value = make());
        return value;
    }

    /// <summary>Returns the entries that can be parsed.</summary>
    public List<T> ParseEach<TText, T>(IEnumerable<TText> entries, Func<TText, T> parse)
    {
        var parsed = new List<T>();

        foreach (var entry in entries)
        {
            Check(() => parsed.Add(parse(entry)));
        }

        return parsed;
    }

    /// <summary>The problems as a list, with an empty line before each.</summary>
    public override string ToString() =>
        string.Concat(_texts.Distinct().Select(text => $"\n\n- {text.ReplaceLineEndings("\n  ")}"))
            .ReplaceLineEndings();
}
