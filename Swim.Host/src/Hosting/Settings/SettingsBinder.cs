using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <summary>
/// Reads a section of the configuration into the options. The binder of .NET would pass over a text in place of a list, and read a
/// bare number as days. What cannot be read is noted in the options, so that startup reports all problems at once.
/// </summary>
internal static class SettingsBinder
{
    private static readonly Dictionary<string, Action<Setting, SwimOptions>> Readers = new()
    {
        ["Bind"] = (from, to) => to.Bind = from.Raw() ?? to.Bind,
        ["Advertise"] = (from, to) => to.Advertise = from.Text(),
        ["ClusterName"] = (from, to) => to.ClusterName = from.Name() ?? to.ClusterName,
        ["AcceptedClusterNames"] = (from, to) => Replace(to, to.AcceptedClusterNames, from.Names()),
        ["AllowedNetworks"] = (from, to) =>
            Replace(to, to.AllowedNetworks, from.Entries(AddressText.Entries)),
        ["Keys"] = (from, to) => Replace(to, to.Keys, from.Entries(AddressText.Entries)),
        ["KeysFile"] = (from, to) => to.KeysFile = from.Raw()?.Trim(),
        ["Encryption"] = ReadEncryption,
        ["Signing"] = (from, to) => to.Signing = from.Choice<SwimSigning>() ?? to.Signing,
        ["Name"] = (from, to) => to.Name = from.Text() is null ? null : from.Name(),
        ["Tags"] = (from, to) => from.AddTo(to.Tags),
        ["Seeds"] = (from, to) => Replace(to, to.Seeds, from.Entries(AddressText.Entries)),
        ["SeedsFile"] = (from, to) => to.SeedsFile = from.Text()?.Trim(),
        ["MembersFile"] = (from, to) => to.MembersFile = from.Raw()?.Trim(),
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
        ["AcknowledgedChecks"] = (from, to) =>
            Replace(to, to.AcknowledgedChecks, from.Entries(Setting.AtCommas)),
        ["IgnoredSettings"] = (from, to) => Replace(to, to.IgnoredSettings, from.Entries(Setting.AtCommas)),
    };

    /// <summary>The names of all settings. ConfigurationSchema.json and docs/settings.md have the same.</summary>
    public static IEnumerable<string> Names => Readers.Keys;

    /// <param name="section">The settings.</param>
    /// <param name="options">Gets them.</param>
    /// <param name="services">Has the host's configuration, and the sections of the other members, which may be within this one.</param>
    public static void Read(IConfiguration section, SwimOptions options, IServiceProvider services)
    {
        var layers = new ConfigurationLayers(section, services.GetService<IConfiguration>());
        var byName = section.GetChildren().ToLookup(child => NameOf(child.Key));

        // The ignored names are needed first, because a setting among them is not read.
        Read(SettingsIn(byName[nameof(options.IgnoredSettings)], layers), options);
        var settings = SettingsIn(
            byName
                .Where(spellings => spellings.Key is not (null or nameof(options.IgnoredSettings)))
                .SelectMany(spellings => spellings.Where(child => !options.Ignores(child.Key))),
            layers
        );

        if (settings.TryGetValue("Keys", out var keys) && settings.TryGetValue("KeysFile", out var file))
        {
            // A later file replaces the keys. Later keys need an empty KeysFile, because the file may have keys from a rotation that they lack.
            if (keys.IsBefore(file))
            {
                settings.Remove("Keys");
            }
            else if (file.IsEmpty && !keys.IsEmpty)
            {
                settings.Remove("KeysFile");
            }
        }

        Read(settings, options);

        // The root of a configuration has all settings of the service, and its environment.
        if (section is IConfigurationSection)
        {
            var members = services.GetServices<SettingsSource>();
            options.Mistakes.AddRange(
                from child in byName[null]
                where !IsComment(child) && !members.Any(member => member.IsWithin(child))
                select Unknown(child)
            );
        }
    }

    /// <summary>The documented spelling of a setting's name; null if there is no such setting.</summary>
    public static string? NameOf(string key) => Names.FirstOrDefault(name => Spelling.AreSame(name, key));

    private static Dictionary<string, Setting> SettingsIn(
        IEnumerable<IConfigurationSection> children,
        ConfigurationLayers layers
    ) =>
        children
            .SelectMany(layers.ValuesOf)
            .GroupBy(value => NameOf(value.Setting.Key)!)
            .ToDictionary(values => values.Key, values => new Setting([.. values]));

    private static void Read(Dictionary<string, Setting> settings, SwimOptions options)
    {
        foreach (var (name, setting) in settings)
        {
            try
            {
                Readers[name](setting, options);
            }
            catch (FormatException exception)
            {
                options.Mistakes.Add((setting.Key, exception.Message));
            }
        }
    }

    /// <summary>Replaces those entries of a list that came from an earlier section. The entries that code has added stay.</summary>
    private static void Replace(SwimOptions options, IList<string> list, List<string> entries)
    {
        options.ConfiguredEntries.GetValueOrDefault(list)?.ForEach(entry => list.Remove(entry));
        options.ConfiguredEntries[list] = entries;
        entries.ForEach(list.Add);
    }

    /// <summary>The message leaves out the value, which may be a secret.</summary>
    private static (string Name, string Message) Unknown(IConfigurationSection child)
    {
        var advice = Spelling.Nearest(child.Key, Names) is { } nearest
            ? $"Did you mean {nearest}?"
            : $"The settings are {string.Join(", ", Names)}. The options of features are set in code.";
        return (
            child.Key,
            $"{child.Path} is not a setting. {advice} If your own code reads it, list it in IgnoredSettings."
        );
    }

    private static bool IsComment(IConfigurationSection child) =>
        child.Key is ['/' or '#' or '_' or '$', ..] || child.AsEnumerable().All(entry => entry.Value is null);

    private static void ReadEncryption(Setting from, SwimOptions to)
    {
        if (from.Choice<SwimEncryption>() is { } encryption)
        {
            to.Encryption = encryption;
        }
    }
}
