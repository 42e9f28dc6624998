using Microsoft.Extensions.Configuration;

namespace Swim.Host;

/// <summary>
/// Reads a section of the configuration into the options. The binder of .NET would pass over a text in place of a list, and read a
/// bare number as days. What cannot be read is noted in the options, so that the start fails with all faults at once.
/// </summary>
internal static class SettingsBinder
{
    private static readonly Dictionary<string, Action<IConfigurationSection, SwimOptions>> Readers = new()
    {
        ["Bind"] = (from, to) => to.Bind = from.Raw() ?? to.Bind,
        ["Advertise"] = (from, to) => to.Advertise = from.Text(),
        ["ClusterName"] = (from, to) => to.ClusterName = from.Raw() ?? to.ClusterName,
        ["AcceptedClusterNames"] = (from, to) => from.AddTo(to.AcceptedClusterNames, SettingValues.AtCommas),
        ["Keys"] = ReadKeys,
        ["KeysFile"] = (from, to) => to.KeysFile = from.Raw()?.Trim(),
        ["Encryption"] = ReadEncryption,
        ["Signing"] = (from, to) => to.Signing = from.Choice<SwimSigning>() ?? to.Signing,
        ["Name"] = (from, to) => to.Name = from.Text(),
        ["Tags"] = (from, to) => from.AddTo(to.Tags),
        ["Seeds"] = (from, to) => from.AddTo(to.Seeds, AddressText.Entries),
        ["SeedsFile"] = (from, to) => to.SeedsFile = from.Text()?.Trim(),
        ["MembersFile"] = (from, to) => to.MembersFile = from.Text()?.Trim(),
        ["Preset"] = (from, to) => to.Preset = from.Choice<SwimPreset>() ?? to.Preset,
        ["MinimumMembers"] = (from, to) => to.MinimumMembers = from.Number<int>() ?? to.MinimumMembers,
        ["JoinTimeout"] = (from, to) => to.JoinTimeout = from.Timeout(),
        ["AloneAfter"] = (from, to) => to.AloneAfter = from.Timeout() ?? to.AloneAfter,
        ["JoinRetryMax"] = (from, to) => to.JoinRetryMax = from.Timeout() ?? to.JoinRetryMax,
        ["SeedRefreshPeriod"] = (from, to) => to.SeedRefreshPeriod = from.Period(),
        ["LeaveTimeout"] = (from, to) => to.LeaveTimeout = from.Timeout() ?? to.LeaveTimeout,
        ["DrainTime"] = (from, to) => to.DrainTime = from.Timeout(),
        ["Streams"] = (from, to) => to.Streams = from.Switch() ?? to.Streams,
        ["RecordingPath"] = (from, to) => to.RecordingPath = from.Text()?.Trim(),
        ["RecordingMaxBytes"] = (from, to) => to.RecordingMaxBytes = from.Number<long>(),
        ["IgnoredSettings"] = (from, to) => from.AddTo(to.IgnoredSettings, SettingValues.AtCommas),
    };

    // What the tool, the node and other systems call a setting, and no typing error leads to.
    private static readonly Dictionary<string, string> OtherNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Join"] = "Seeds",
        ["Peers"] = "Seeds",
        ["Port"] = "Bind",
        ["BindEndPoint"] = "Bind",
        ["Config"] = "Preset",
        ["EncryptionKey"] = "Keys",
    };

    /// <param name="section">The settings.</param>
    /// <param name="options">Gets them.</param>
    /// <param name="members">All members of the service, as the section of one may be within that of another.</param>
    public static void Read(IConfiguration section, SwimOptions options, IEnumerable<SettingsSource> members)
    {
        var ignored = section
            .GetChildren()
            .Where(setting => Spelling.AreSame(setting.Key, nameof(options.IgnoredSettings)))
            .SelectMany(setting => setting.AsEnumerable())
            .SelectMany(entry => SettingValues.AtCommas(entry.Value ?? ""));
        var spellings = new Dictionary<string, string>();

        foreach (
            var setting in section
                .GetChildren()
                .ExceptBy(ignored, setting => setting.Key, StringComparer.OrdinalIgnoreCase)
        )
        {
            if (Readers.Keys.FirstOrDefault(name => Spelling.AreSame(name, setting.Key)) is { } known)
            {
                // Only the configuration knows which source comes last, and to it these are two settings.
                if (!spellings.TryAdd(known, setting.Path))
                {
                    var both = $"{spellings[known]} and {setting.Path}";
                    options.Faults.Add(
                        (setting.Key, $"{both} are one setting. Write {known} in both places.")
                    );
                }

                try
                {
                    Readers[known](setting, options);
                    options.Doubts.AddRange(Doubts(known, setting));
                }
                catch (FormatException exception)
                {
                    options.Faults.Add((setting.Key, exception.Message));
                }
            }
            // The root of a configuration has all settings of the service, and its environment.
            else if (
                section is IConfigurationSection
                && !IsComment(setting)
                && !members.Any(member => member.IsWithin(setting))
            )
            {
                options.Faults.Add((setting.Key, Unknown(setting)));
            }
        }
    }

    /// <summary>No value is corrected: members that were given the same one must stay one cluster.</summary>
    private static IEnumerable<string> Doubts(string name, IConfigurationSection setting) =>
        (name, setting.Value) switch
        {
            ("ClusterName" or "Name", { } text) when text != TextFile.Bare(text) =>
            [
                $"{setting.Path} has quotes, a blank or a line end around it, which count as part of the name. Write {TextFile.Bare(text)} alone, at all members.",
            ],
            ("Tags", { } text) when SettingValues.AtCommas(text).Any(SeemsNoSingleTag) =>
            [
                $"{setting.Path} is '{text}'. Write commas between tags and no quotes, as in zone=eu-1,role=web.",
            ],
            ("Encryption", { } text) when int.TryParse(text, out _) =>
            [
                $"{setting.Path} is '{text}', which stands for {setting.Choice<SwimEncryption>()}. Write a name: only Required refuses plain packets.",
            ],
            _ => [],
        };

    private static bool SeemsNoSingleTag(string pair) =>
        pair is ['"' or '\'', ..] || pair.Split(' ').Count(word => word.IndexOf('=') > 0) > 1;

    private static bool IsComment(IConfigurationSection setting) =>
        setting.Key is ['/' or '#' or '_' or '$', ..] || !setting.HasValue();

    private static void ReadKeys(IConfigurationSection from, SwimOptions to)
    {
        from.AddTo(to.Keys, AddressText.Entries);
        to.NamesKeys = true;
    }

    private static void ReadEncryption(IConfigurationSection from, SwimOptions to)
    {
        if (from.Choice<SwimEncryption>() is { } encryption)
        {
            to.Encryption = encryption;
            to.WantsEncryption = true;
        }
    }

    // Without the value, which may be a key.
    private static string Unknown(IConfigurationSection setting)
    {
        var nearest =
            OtherNames.GetValueOrDefault(setting.Key) ?? Spelling.Nearest(setting.Key, Readers.Keys);
        var advice = nearest is null
            ? $"Write one of {string.Join(", ", Readers.Keys)}."
            : $"Did you mean {nearest}?";
        return $"{setting.Path} is not a setting. {advice} If your own code reads it, list it in IgnoredSettings.";
    }
}
