using Microsoft.Extensions.Configuration;

namespace Swim.Host.Tests.Support;

/// <summary>Makes hosts whose member has only the settings that a test writes, as in <c>Bind=127.0.0.1:0|Seeds=a</c>.</summary>
internal static class ConfiguredHost
{
    public const string KeyText = "Gx6yw8pgqsjtl7UrJA7h6EabiIDzxwng3GwoBGfeeno=";

    /// <param name="sources">The settings of each source of the configuration, from the earliest to the latest.</param>
    public static TestHost Create(string environment, params string[] sources)
    {
        var host = new TestHost();
        host.Builder.Environment.EnvironmentName = environment;
        Array.ForEach(sources, source => host.Builder.Configuration.AddInMemoryCollection(Values(source)));
        host.Builder.Services.AddSwim();
        return host;
    }

    public static IEnumerable<KeyValuePair<string, string?>> Values(string settings) =>
        from setting in settings.Split('|', StringSplitOptions.RemoveEmptyEntries)
        let pair = setting.Split('=', 2)
        select KeyValuePair.Create($"Swim:{pair[0]}", (string?)pair[1]);

    /// <summary>Starts a host that must not start, and returns the message of its exception.</summary>
    public static async Task<string> RefusalAsync(this TestHost host) =>
        (await Assert.ThrowsAsync<OptionsValidationException>(host.StartedAsync)).Message;

    /// <summary>The options of the node.</summary>
    /// <exception cref="ArgumentException">The settings have problems, which the message lists.</exception>
    public static SwimNodeOptions ToNodeOptions(this SwimOptions options)
    {
        using var settings = new MemberSettings(
            options,
            registeredKeys: null,
            hasRegisteredSeeds: false,
            hasDatabaseSeeds: false,
            isDevelopment: false
        );
        return settings.Problems.IsEmpty
            ? settings.Node
            : throw new ArgumentException($"{settings.Problems}");
    }
}
