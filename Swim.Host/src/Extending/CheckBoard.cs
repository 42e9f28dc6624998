using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>A feature's check of the set-up. It returns a problem that prevents startup, with what to write; null if there is none.</summary>
internal delegate string? StartupCheck(SwimNodeOptions options);

/// <summary>
/// Collects the findings of a member's production checks, which look for mistakes in its set-up. Findings from before the member's start are logged together,
/// and later findings as they come. A finding also becomes a hint, unless it is only advice or the setting AcknowledgedChecks lists its check. Any thread may
/// use the board.
/// </summary>
/// <param name="setHint">Gives the hint of a check by its id, or withdraws it if the text is null.</param>
internal sealed class CheckBoard(ILogger logger, Action<string, string?> setHint)
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, (string Text, Action? Log, bool IsAdvice)> _findings = [];

    // The ids of the checks whose findings are deliberate; null until the member starts.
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

    /// <summary>Reports the finding of a check, or withdraws the finding if the text is null.</summary>
    /// <param name="text">Describes the mistake and how to fix it.</param>
    /// <param name="log">Logs the finding, for a check that has its own log entry; null for the general entry.</param>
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

    /// <summary>Reports a setting that is probably a mistake, before the member starts. Each such setting gets a log entry of its own.</summary>
    public void AddDoubtfulSetting(string text)
    {
        using var scope = _lock.EnterScope();
        var earlier = _findings.GetValueOrDefault(ProductionCheck.DoubtfulSetting.Id);
        Set(
            ProductionCheck.DoubtfulSetting,
            $"{earlier.Text} {text}".TrimStart(),
            earlier.Log + (() => Log.DoubtfulSetting(logger, text))
        );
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

    /// <summary>Gives a hint for each finding that is neither advice nor acknowledged. A member accepts hints only once it has started.</summary>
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
