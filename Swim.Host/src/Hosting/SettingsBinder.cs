using Microsoft.Extensions.Configuration;

namespace Swim.Host;

/// <summary>
/// Reads a section of the configuration into the options. The binder of .NET would pass over a text in place of a list, and read a
/// bare number as days. What cannot be read is noted in the options, so that the start reports all problems at once.
/// </summary>
internal static class SettingsBinder
{
    private static readonly Dictionary<string, Action<Setting, SwimOptions>> Readers = new()
    {
        ["Bind"] = (from, to) => to.Bind = from.Noted(from.Raw()) ?? to.Bind,
        ["Advertise"] = (from, to) => to.Advertise = from.Noted(from.Text()),
        ["ClusterName"] = (from, to) => to.ClusterName = from.Raw() ?? to.ClusterName,
        ["AcceptedClusterNames"] = (from, to) => from.AddTo(to.AcceptedClusterNames, Setting.AtCommas),
        ["AllowedNetworks"] = (from, to) => from.AddTo(to.AllowedNetworks, AddressText.Entries),
        ["Keys"] = ReadKeys,
        ["KeysFile"] = (from, to) => to.KeysFile = from.Noted(from.Raw()?.Trim()),
        ["Encryption"] = ReadEncryption,
        ["Signing"] = (from, to) => to.Signing = from.Choice<SwimSigning>() ?? to.Signing,
        ["Name"] = (from, to) => to.Name = from.Text(),
        ["Tags"] = (from, to) => from.AddTo(to.Tags),
        ["Seeds"] = (from, to) => from.AddTo(to.Seeds, AddressText.Entries),
        ["SeedsFile"] = (from, to) => to.SeedsFile = from.Text()?.Trim(),
        ["MembersFile"] = (from, to) => to.MembersFile = from.Text()?.Trim(),
        ["Preset"] = (from, to) => to.Preset = from.Choice<SwimPreset>() ?? to.Preset,
        ["MinimumMembers"] = (from, to) => to.MinimumMembers = from.Number<int>() ?? to.MinimumMembers,
        ["InstanceOf"] = (from, to) => to.InstanceOf = from.Text()?.Trim(),
        ["JoinTimeout"] = (from, to) => to.JoinTimeout = from.Timeout(),
        ["AloneAfter"] = (from, to) => to.AloneAfter = from.Timeout() ?? to.AloneAfter,
        ["LeasesWaitForSeeds"] = (from, to) => to.LeasesWaitForSeeds = from.Switch() ?? to.LeasesWaitForSeeds,
        ["StrictGuarantees"] = (from, to) => to.StrictGuarantees = from.Switch() ?? to.StrictGuarantees,
        ["FastCrashDetection"] = (from, to) => to.FastCrashDetection = from.Switch() ?? to.FastCrashDetection,
        ["SeedWarningDelay"] = (from, to) => to.SeedWarningDelay = from.Timeout() ?? to.SeedWarningDelay,
        ["JoinRetryMax"] = (from, to) => to.JoinRetryMax = from.Timeout() ?? to.JoinRetryMax,
        ["SeedRefreshPeriod"] = (from, to) => to.SeedRefreshPeriod = from.Period(),
        ["LeaveTimeout"] = (from, to) => to.LeaveTimeout = from.Timeout() ?? to.LeaveTimeout,
        ["DrainTime"] = (from, to) => to.DrainTime = from.Timeout(),
        ["PrivatePages"] = (from, to) => to.PrivatePages = from.Switch() ?? to.PrivatePages,
        ["Streams"] = (from, to) => to.Streams = from.Switch() ?? to.Streams,
        ["RecordingPath"] = (from, to) => to.RecordingPath = from.Text()?.Trim(),
        ["RecordingMaxBytes"] = (from, to) => to.RecordingMaxBytes = from.Number<long>(),
        ["AcknowledgedChecks"] = (from, to) => from.AddTo(to.AcknowledgedChecks, Setting.AtCommas),
        ["IgnoredSettings"] = (from, to) => from.AddTo(to.IgnoredSettings, Setting.AtCommas),
    };

    // The code of the program may complete or replace these, so SwimOptionsReading judges them afterwards.
    // AllowedNetworks is among them because a wrong range must stop the start: a member that ignored it would be open to all.
    private static readonly string[] JudgedLater =
    [
        "Bind",
        "Advertise",
        "Seeds",
        "Keys",
        "KeysFile",
        "AllowedNetworks",
    ];

    /// <summary>The names of all settings. ConfigurationSchema.json and docs/settings.md have the same.</summary>
    public static IEnumerable<string> Names => Readers.Keys;

    /// <param name="section">The settings.</param>
    /// <param name="options">Gets them.</param>
    /// <param name="members">All members of the service, as the section of one may be within that of another.</param>
    /// <param name="isChosen">Whether the program asked for this section. If it did not, the values may be for its own code.</param>
    public static void Read(
        IConfiguration section,
        SwimOptions options,
        IEnumerable<SettingsSource> members,
        bool isChosen
    )
    {
        var ignored = section
            .GetChildren()
            .Where(setting => Spelling.AreSame(setting.Key, nameof(options.IgnoredSettings)))
            .SelectMany(setting => setting.AsEnumerable())
            .SelectMany(entry => Setting.AtCommas(entry.Value ?? ""));
        var byName = section
            .GetChildren()
            .ExceptBy(ignored, setting => setting.Key, StringComparer.OrdinalIgnoreCase)
            .ToLookup(setting => Readers.Keys.FirstOrDefault(name => Spelling.AreSame(name, setting.Key)));

        foreach (var spellings in byName.Where(group => group.Key is not null))
        {
            var chosen = ChooseSpelling(spellings.Key!, spellings, options.Report);
            Read(new Setting(spellings.Key!, chosen, options.Report), options, isChosen);
        }

        // The root of a configuration has all settings of the service, and its environment.
        if (section is IConfigurationSection)
        {
            options.Report.Problems.AddRange(
                from setting in byName[null]
                where !IsComment(setting) && !members.Any(member => member.IsWithin(setting))
                select UnknownSettings.Judge(setting, Readers.Keys)
            );
        }
    }

    /// <summary>
    /// To the configuration two spellings are two settings, so it does not tell which source came last. The documented one counts,
    /// because the first release read no other.
    /// </summary>
    private static IConfigurationSection ChooseSpelling(
        string name,
        IEnumerable<IConfigurationSection> spellings,
        SettingsReport report
    )
    {
        var ordered = spellings
            .OrderByDescending(one => one.AsEnumerable().Any(entry => !string.IsNullOrEmpty(entry.Value)))
            .ThenByDescending(one => one.Key.Equals(name, StringComparison.OrdinalIgnoreCase))
            .ToList();

        report.Problems.AddRange(
            from other in ordered.Skip(1)
            select new SettingProblem(
                other.Key,
                $"{ordered[0].Path} and {other.Path} are one setting, and only the first counts. Write {name} in both places."
            )
        );
        return ordered[0];
    }

    private static void Read(Setting setting, SwimOptions options, bool isChosen)
    {
        try
        {
            // An empty address is a placeholder in a template, which no code needs to replace.
            var isJudgedLater =
                JudgedLater.Contains(setting.Name) && setting is not { Name: "Bind", Value: "" };

            if (!isChosen && !isJudgedLater)
            {
                RequireBounds(setting);
            }

            Readers[setting.Name](setting, options);
            WarnOfSlips(setting);
        }
        catch (FormatException exception) when (isChosen)
        {
            setting.Report(exception.Message, SettingSeverity.Error);
        }
        catch (FormatException exception)
        {
            var asksForEncryption = setting.Name == "Encryption" && !UnknownSettings.IsOff(setting.Value);
            setting.Report(
                $"{exception.Message} The setting is not used.",
                asksForEncryption ? SettingSeverity.ErrorWithoutKeys : SettingSeverity.Warning
            );
        }
    }

    /// <summary>Tries the setting alone on options that are otherwise valid.</summary>
    /// <exception cref="FormatException">It cannot be read, or is out of bounds.</exception>
    private static void RequireBounds(Setting setting)
    {
        var trial = new SwimOptions();
        Readers[setting.Name](setting.ReportingTo(trial.Report), trial);

        try
        {
            trial.ToNodeOptions();
        }
        catch (ArgumentException exception)
        {
            throw new FormatException(
                $"{setting.Path} is out of bounds: {SwimOptionsReading.Describe(exception)}",
                exception
            );
        }
    }

    /// <summary>No value is corrected: members that were given the same one must stay one cluster.</summary>
    private static void WarnOfSlips(Setting setting)
    {
        var warning = (setting.Name, setting.Value) switch
        {
            ("ClusterName" or "Name", { } text) when text != TextFile.Bare(text) =>
                $"{setting.Path} has quotes, a blank or a line end around it, which count as part of the name. Write {TextFile.Bare(text)} alone, at all members.",
            ("Tags", { } text) when Setting.AtCommas(text).Any(SeemsNoSingleTag) =>
                $"{setting.Path} is '{text}'. Write commas between tags and no quotes, as in zone=eu-1,role=web.",
            ("Encryption", { } text) when int.TryParse(text, out _) =>
                $"{setting.Path} is '{text}', which stands for {setting.Choice<SwimEncryption>()}. Write a name: only Required refuses plain packets.",
            _ => null,
        };

        if (warning is not null)
        {
            setting.Report(warning);
        }
    }

    private static bool SeemsNoSingleTag(string pair) =>
        pair is ['"' or '\'', ..] || pair.Split(' ').Count(word => word.IndexOf('=') > 0) > 1;

    private static bool IsComment(IConfigurationSection setting) =>
        setting.Key is ['/' or '#' or '_' or '$', ..] || !Setting.HasValue(setting);

    private static void ReadKeys(Setting from, SwimOptions to)
    {
        from.AddTo(to.Keys, AddressText.Entries);
        to.Report.NamesKeys = true;
    }

    private static void ReadEncryption(Setting from, SwimOptions to)
    {
        if (from.Choice<SwimEncryption>() is { } encryption)
        {
            to.Encryption = encryption;
            to.WantsEncryption = true;
        }
    }
}
