namespace Swim.Host;

/// <summary>What a problem in the configuration means for the start of the member.</summary>
internal enum SettingSeverity
{
    /// <summary>The member starts, and logs the problem.</summary>
    Warning,

    /// <summary>The user seems to want encryption. The start fails if the member has no keys, and otherwise logs the problem.</summary>
    ErrorWithoutKeys,

    /// <summary>The start fails, as it did with every release.</summary>
    Error,
}

/// <summary>A problem in the configuration.</summary>
/// <param name="Name">The name by which <see cref="SwimOptions.IgnoredSettings"/> hides it.</param>
/// <param name="Message">Says what to write. It never contains a key.</param>
/// <param name="Severity">What it means for the start.</param>
internal sealed record SettingProblem(
    string Name,
    string Message,
    SettingSeverity Severity = SettingSeverity.Warning
);

/// <summary>
/// The values and problems that were found in the configuration. They are judged only after the program's code has set its options, because that code may
/// read the same names in a format of its own. The first release read no section unless it was asked to.
/// </summary>
internal sealed class SettingsReport
{
    private readonly HashSet<(string Setting, string Text)> _values = [];

    public List<SettingProblem> Problems { get; } = [];

    /// <summary>Whether the configuration has <see cref="SwimOptions.Keys"/>, if only without a value.</summary>
    public bool NamesKeys { get; set; }

    /// <summary>Entries of <c>Seeds</c> or <c>Keys</c> that are sections, and so could not be added to those lists.</summary>
    public List<(string Setting, string Message)> NestedEntries { get; } = [];

    public void NoteValue(string setting, string? text)
    {
        if (text is not null)
        {
            _values.Add((setting, text));
        }
    }

    /// <summary>Whether this value came from the configuration, and not from code.</summary>
    public bool IsConfigured(string setting, string? text) =>
        text is not null && _values.Contains((setting, text));
}
