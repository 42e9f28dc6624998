using Microsoft.Extensions.Configuration;

namespace Swim.Host;

/// <summary>One value in the configuration of a setting.</summary>
/// <param name="Setting">The setting, as it is spelled in this value's source.</param>
/// <param name="Key">The value's path below the setting, such as the index of an array's element; empty for the setting's own value.</param>
/// <param name="Value">The text; null if the source has only the name.</param>
/// <param name="Layer">The position of the value's source. A later source has a higher one.</param>
internal sealed record ConfiguredValue(IConfigurationSection Setting, string Key, string? Value, int Layer)
{
    public string Path => Key.Length == 0 ? Setting.Path : $"{Setting.Path}:{Key}";
}

/// <summary>
/// Tells from which source each value of a section comes. The configuration merges its sources by key, so a list would otherwise keep those
/// entries of an earlier source whose indexes the later source lacks.
/// </summary>
internal sealed class ConfigurationLayers
{
    // Empty if the sources are unknown, so that all values count as one layer.
    private readonly List<IConfigurationProvider> _providers;

    /// <param name="section">The section to read.</param>
    /// <param name="ofHost">The configuration of the host, which has the sources of the section if the section belongs to it.</param>
    public ConfigurationLayers(IConfiguration section, IConfiguration? ofHost)
    {
        // A section does not expose its root, but it returns that root's reload token.
        var root = section.GetReloadToken() == ofHost?.GetReloadToken() ? ofHost : section;
        _providers = root is IConfigurationRoot known ? [.. ProvidersOf(known)] : [];
    }

    /// <summary>The setting's own value and all values below it, in the order of their keys.</summary>
    public IEnumerable<ConfiguredValue> ValuesOf(IConfigurationSection setting) =>
        from section in WithDescendants(setting)
        let layer = _providers.FindLastIndex(provider => provider.TryGet(section.Path, out _))
        where layer >= 0 || section.Value is not null
        select new ConfiguredValue(
            setting,
            section.Path[setting.Path.Length..].TrimStart(':'),
            section.Value,
            layer
        );

    private static IEnumerable<IConfigurationProvider> ProvidersOf(IConfigurationRoot root) =>
        root.Providers.SelectMany(provider =>
            provider is ChainedConfigurationProvider { Configuration: IConfigurationRoot inner }
                ? ProvidersOf(inner)
                : [provider]
        );

    private static IEnumerable<IConfigurationSection> WithDescendants(IConfigurationSection section) =>
        section.GetChildren().SelectMany(WithDescendants).Prepend(section);
}
