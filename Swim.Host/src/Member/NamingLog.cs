using System.Collections;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// A log that puts the names of members before their addresses. The properties of an entry keep their names and values. An identity
/// such as <c>Identity</c> gets a second property, <c>IdentityName</c>, which the template mentions too, because some providers
/// render the template themselves.
/// </summary>
internal sealed class NamingLog(ILogger inner) : ILogger
{
    private const string TemplateKey = "{OriginalFormat}";

    public ILogger Inner => inner;

    /// <summary>Returns the names that are known now, on any thread. Until the member exists, the function is null or returns null.</summary>
    public Func<KnownNames?>? Names { get; set; }

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (
            Names?.Invoke() is not { } names
            || state is not IEnumerable<KeyValuePair<string, object?>> properties
        )
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
            return;
        }

        var message = PrintableText.Of(names.InsertInto(formatter(state, exception)));
        var entry = new Entry(message, WithNames([.. properties], names));
        inner.Log(logLevel, eventId, entry, exception, static (entry, _) => entry.ToString());
    }

    private static List<KeyValuePair<string, object?>> WithNames(
        List<KeyValuePair<string, object?>> properties,
        KnownNames names
    )
    {
        var template = properties.Find(property => property.Key == TemplateKey).Value as string;
        var result = properties.FindAll(property => property.Key != TemplateKey);

        foreach (var (key, value) in properties)
        {
            if (value is NodeIdentity member && names.NameOf(member) is { } name)
            {
                result.Add(new($"{key}Name", name));
                template = template?.Replace(
                    $"{{{key}}}",
                    $"{{{key}Name}} ({{{key}}})",
                    StringComparison.Ordinal
                );
            }
        }

        result.Add(new(TemplateKey, template));
        return result;
    }

    private sealed class Entry(string message, List<KeyValuePair<string, object?>> properties)
        : IReadOnlyList<KeyValuePair<string, object?>>
    {
        public int Count => properties.Count;

        public KeyValuePair<string, object?> this[int index] => properties[index];

        public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => properties.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public override string ToString() => message;
    }
}
