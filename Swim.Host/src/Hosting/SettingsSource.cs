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
        var isReplaced = all.Exists(other =>
            other.IsChosen
            && (other.Member == Member || other.Path.Equals(Path, StringComparison.OrdinalIgnoreCase))
        );

        if (!isReplaced && services.GetService<IConfiguration>() is { } configuration)
        {
            SettingsBinder.Read(configuration.GetSection(Path), options, all);
        }
    }
}
