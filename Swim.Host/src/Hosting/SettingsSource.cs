using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <summary>The section of the configuration that has the settings of a member.</summary>
/// <param name="Member">The name given to <c>AddSwim</c>.</param>
/// <param name="Path">The path of the section.</param>
/// <param name="IsChosen">Whether the program named it, by <c>Bind</c>.</param>
internal sealed record SettingsSource(string Member, string Path, bool IsChosen)
{
    /// <summary>The section <c>Swim</c>, or <c>Swim:NAME</c> for a member with a name.</summary>
    public static SettingsSource DefaultOf(string member) =>
        new(
            member,
            member.Length == 0 ? SwimOptions.SectionName : $"{SwimOptions.SectionName}:{member}",
            false
        );

    public bool IsWithin(IConfigurationSection section) =>
        $"{Path}:".StartsWith($"{section.Path}:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Reads it, unless the program chose a section for this member, or this section for another.</summary>
    public void ReadUnlessChosen(IServiceProvider services, SwimOptions options)
    {
        var all = services.GetServices<SettingsSource>().ToList();

        if (!IsReplacedIn(all) && services.GetService<IConfiguration>() is { } configuration)
        {
            SettingsBinder.Read(configuration.GetSection(Path), options, all);
        }
    }

    /// <summary>The path of a setting for encryption in the section <c>Swim</c> that no member reads; null if there is none.</summary>
    public static string? UnreadEncryption(IServiceProvider services)
    {
        var all = services.GetServices<SettingsSource>().ToList();
        var read = all.Where(source => source.IsChosen || !source.IsReplacedIn(all))
            .Select(source => source.Path);
        var usual = services.GetService<IConfiguration>()?.GetSection(SwimOptions.SectionName);
        string[] names =
        [
            nameof(SwimOptions.Keys),
            nameof(SwimOptions.KeysFile),
            nameof(SwimOptions.Encryption),
        ];

        // A member that reads the section itself refuses what is unknown in it.
        return usual is null || read.Contains(usual.Path, StringComparer.OrdinalIgnoreCase)
            ? null
            : usual
                .GetChildren()
                .Prepend(usual)
                .Where(section => !read.Contains(section.Path, StringComparer.OrdinalIgnoreCase))
                .SelectMany(section => names.Select(section.GetSection))
                .FirstOrDefault(setting => setting.HasValue())
                ?.Path;
    }

    private bool IsReplacedIn(List<SettingsSource> all) =>
        all.Exists(other =>
            other.IsChosen
            && (other.Member == Member || other.Path.Equals(Path, StringComparison.OrdinalIgnoreCase))
        );
}
