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

    /// <summary>The section that a member reads last.</summary>
    public static SettingsSource Of(IServiceProvider services, string member) =>
        services.GetServices<SettingsSource>().Last(source => source.Member == member);

    public bool IsWithin(IConfigurationSection section) =>
        $"{Path}:".StartsWith($"{section.Path}:", StringComparison.OrdinalIgnoreCase);

    /// <summary>The name of the environment variable that sets a setting.</summary>
    public string VariableOf(string setting) => $"{Path}:{setting}".Replace(":", "__");

    /// <summary>Reads it, unless the program chose a section for this member, or this section for another.</summary>
    public void ReadUnlessChosen(IServiceProvider services, SwimOptions options)
    {
        if (
            !services.GetServices<SettingsSource>().Any(IsReplacedBy)
            && services.GetService<IConfiguration>() is { } configuration
        )
        {
            SettingsBinder.Read(configuration.GetSection(Path), options, services);
        }
    }

    /// <summary>
    /// Warns of names outside the section that spell one of its settings with another separator, such as <c>Swim_Keys</c>. They do not prevent
    /// startup, because they may be variables of a script or of the program.
    /// </summary>
    public IEnumerable<string> FindStrays(IConfiguration? configuration, SwimOptions options)
    {
        var prefix = Spelling.Plain(Path.Replace(":", ""));

        return from stray in configuration?.GetChildren() ?? []
            let spelled = Spelling.Plain(stray.Key.Replace(".", "")).TrimEnd([.. "0123456789"])
            where spelled.StartsWith(prefix, StringComparison.Ordinal) && !options.Ignores(stray.Key)
            let name = SettingsBinder.NameOf(spelled[prefix.Length..])
            where name is not null && !string.IsNullOrEmpty(stray.Value)
            select $"No member reads {stray.Key}. Did you mean {VariableOf(name)}? If your own code reads it, list it in IgnoredSettings.";
    }

    private bool IsReplacedBy(SettingsSource other) =>
        other.IsChosen
        && (other.Member == Member || other.Path.Equals(Path, StringComparison.OrdinalIgnoreCase));
}
