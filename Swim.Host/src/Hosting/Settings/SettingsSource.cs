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

    public bool IsWithin(IConfigurationSection section) => IsBelow($"{Path}:", section.Path);

    /// <summary>The name of the environment variable that sets a setting.</summary>
    public string VariableOf(string setting) => $"{Path}:{setting}".Replace(":", "__");

    /// <summary>Reads it, unless the program chose a section for this member, or this section for another.</summary>
    public void ReadUnlessChosen(IServiceProvider services, SwimOptions options)
    {
        if (IsRead(services) && services.GetService<IConfiguration>() is { } configuration)
        {
            SettingsBinder.Read(configuration.GetSection(Path), options, services);
        }
    }

    /// <summary>
    /// Returns a problem for each value that spells <c>Swim</c> and a setting, and that no member reads, such as <c>SWIM_KEYS</c>. A copy of the
    /// setting's own value is no problem, because a script may pass such a variable on under the right name.
    /// </summary>
    public IEnumerable<string> FindStrays(IServiceProvider services, SwimOptions options)
    {
        var configuration = services.GetService<IConfiguration>();
        var read = services.GetServices<SettingsSource>().Where(source => source.IsRead(services)).ToList();

        return from entry in configuration?.AsEnumerable() ?? []
            let parts = entry.Key.TrimEnd([.. "0123456789:._"]).Split([':', '.', '_', '-'], 2)
            where parts is [var first, _] && Spelling.AreSame(first, SwimOptions.SectionName)
            let names = parts[1].Split(':')
            let name = SettingsBinder.NameOf(Spelling.AreSame(names[^1], "Key") ? "Keys" : names[^1])
            where name is not null && !string.IsNullOrEmpty(entry.Value)
            where !read.Exists(source => IsBelow(entry.Key, source.Path))
            where !options.Ignores(entry.Key) && !options.Ignores(names[0])
            where IsBelow(entry.Key, SwimOptions.SectionName) || !HasValue(name, entry.Value)
            select $"No member reads {entry.Key}. Did you mean {VariableOf(name)}? If your own code reads it, list it in IgnoredSettings.";

        bool HasValue(string setting, string? value) =>
            configuration!.GetSection($"{Path}:{setting}").AsEnumerable().Any(own => own.Value == value);
    }

    private static bool IsBelow(string path, string section) =>
        path.StartsWith($"{section}:", StringComparison.OrdinalIgnoreCase);

    private bool IsRead(IServiceProvider services) =>
        IsChosen || !services.GetServices<SettingsSource>().Any(IsReplacedBy);

    private bool IsReplacedBy(SettingsSource other) =>
        other.IsChosen
        && (other.Member == Member || other.Path.Equals(Path, StringComparison.OrdinalIgnoreCase));
}
