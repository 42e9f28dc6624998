using System.Globalization;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Released.User;

/// <summary>
/// Reads settings for tests that load this program once for each set of libraries. Its signatures have only types of .NET, because
/// the tests share no others with it.
/// </summary>
public static class StoredSettings
{
    /// <summary>Returns the value of each option after the <c>appsettings.json</c> in a folder was bound.</summary>
    public static Dictionary<string, string> Read(string folder)
    {
        var configuration = new ConfigurationBuilder()
            .AddJsonFile(Path.Combine(folder, "appsettings.json"))
            .Build();
        var services = new ServiceCollection();

        // The path of the keys is relative to the folder in which the service runs.
        services
            .AddSwim()
            .Bind(configuration.GetSection(SwimOptions.SectionName))
            .Configure(options => options.KeysFile = Path.Combine(folder, options.KeysFile!));
        using var provider = services.BuildServiceProvider();
        return ValuesOf(provider.GetRequiredService<IOptions<SwimOptions>>().Value);
    }

    /// <summary>Returns the default value of each option.</summary>
    public static Dictionary<string, string> Defaults() => ValuesOf(new SwimOptions());

    /// <summary>Returns the options that a configuration can set, each with its value as text.</summary>
    internal static Dictionary<string, string> ValuesOf(SwimOptions options) =>
        typeof(SwimOptions)
            .GetProperties()
            .Where(option => !option.PropertyType.IsAssignableTo(typeof(Delegate)))
            .ToDictionary(option => option.Name, option => TextOf(option.GetValue(options)));

    private static string TextOf(object? value) =>
        value switch
        {
            IDictionary<string, string> pairs => TextOf(
                pairs.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal)
            ),
            IEnumerable<string> texts => string.Join(" | ", texts),
            _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
        };
}
