using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// What the production checks of one member have found. The findings from before its start are logged together, and later ones as they
/// come. Each that is not acknowledged is also a hint, unless it is only advice. Any thread may use it.
/// </summary>
/// <param name="setHint">Gives the hint of a check by its id, or withdraws it if the text is null.</param>
internal sealed class CheckBoard(ILogger logger, Action<string, string?> setHint)
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, (string Text, Action? Log, bool IsAdvice)> _findings = [];

    // It is null until the member starts.
    private IReadOnlyCollection<string>? _acknowledged;

    /// <summary>Whether the member may be meant for one machine: its environment is Development, or it has none, or a test host runs it.</summary>
    public bool IsDevelopment { get; init; } = true;

    /// <summary>The findings that are only advice, without the acknowledged ones.</summary>
    public IReadOnlyList<(string Id, string Text)> ReadAdvice()
    {
        using var scope = _lock.EnterScope();
        return
        [
            .. _findings
                .Where(pair => pair.Value.IsAdvice && !IsAcknowledged(pair.Key))
                .Select(pair => (pair.Key, pair.Value.Text)),
        ];
    }

    /// <summary>Reports what a check has found, or withdraws that if the text is null.</summary>
    /// <param name="text">Names the mistake and its cure.</param>
    /// <param name="log">Writes the finding, if a release has given it a log entry of its own.</param>
    public void Set(ProductionCheck check, string? text, Action? log = null)
    {
        using var scope = _lock.EnterScope();

        if (text is null)
        {
            _findings.Remove(check.Id);
            setHint(check.Id, null);
            return;
        }

        var isNews = _findings.GetValueOrDefault(check.Id).Text != text;
        _findings[check.Id] = (text, log, check.IsAdvice);

        if (isNews && _acknowledged is not null)
        {
            Write([check.Id]);
            GiveHints();
        }
    }

    /// <summary>Reports the settings that are probably mistakes. Each gets a log entry of its own.</summary>
    public void SetDoubtfulSettings(IReadOnlyCollection<string> texts)
    {
        Set(ProductionCheck.DoubtfulSetting, texts.Count > 0 ? string.Join(' ', texts) : null, WriteEach);

        void WriteEach()
        {
            foreach (var text in texts)
            {
                Log.DoubtfulSetting(logger, text);
            }
        }
    }

    /// <summary>Logs the findings so far, because the member starts or has failed to. Only the first call does so.</summary>
    /// <param name="acknowledged">The ids of the checks whose findings are deliberate.</param>
    public void Open(IReadOnlyCollection<string> acknowledged)
    {
        using var scope = _lock.EnterScope();

        if (_acknowledged is null)
        {
            _acknowledged = acknowledged;
            Write(_findings.Keys);
        }
    }

    /// <summary>Gives a hint for each finding. A member takes hints only once it has started.</summary>
    public void GiveHints()
    {
        using var scope = _lock.EnterScope();

        foreach (
            var (id, finding) in _findings.Where(pair => !pair.Value.IsAdvice && !IsAcknowledged(pair.Key))
        )
        {
            setHint(id, $"{id}: {finding.Text}");
        }
    }

    public bool IsAcknowledged(string id) =>
        _acknowledged?.Contains(id, StringComparer.OrdinalIgnoreCase) == true;

    private void Write(IEnumerable<string> ids)
    {
        foreach (var id in ids.Where(id => !IsAcknowledged(id)))
        {
            var (text, log, isAdvice) = _findings[id];
            var entry = $"{id}: {text} If this is deliberate, add {id} to the setting AcknowledgedChecks.";

            if (log is not null)
            {
                log();
            }
            else if (isAdvice)
            {
                Log.Advice(logger, entry);
            }
            else
            {
                Log.DoubtfulSetting(logger, entry);
            }
        }
    }
}
