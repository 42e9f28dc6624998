using System.Net;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>What the container of a service adds to the options of its member.</summary>
/// <param name="Keys">Whether the container has a provider of keys.</param>
/// <param name="Seeds">Whether the container has a provider of seeds.</param>
internal readonly record struct RegisteredProviders(bool Keys, bool Seeds);

/// <summary>
/// Parses the addresses and keys of the options. A program may keep these in the configuration in a format of its own, and set the real
/// values in code. So a value from the configuration that cannot be used is set aside: it is a warning if the program has given a
/// replacement, and stops the start if it has not. A wrong value that code has set always stops the start.
/// </summary>
internal sealed class ConfiguredValues
{
    private readonly SwimOptions _options;
    private readonly List<(string Setting, ArgumentException Error)> _unusable;
    private readonly List<SwimKey> _configuredKeys = [];
    private readonly List<SeedAddress> _configuredSeeds = [];

    /// <exception cref="ArgumentException">A value that code has set cannot be used; the message names it.</exception>
    public ConfiguredValues(SwimOptions options)
    {
        _options = options;
        _unusable = options.Report.NestedEntries.ConvertAll(entry =>
            (entry.Setting, new ArgumentException(entry.Message))
        );

        Bind =
            Parse("Bind", options.Bind, text => EndPoint(text, AddressText.DefaultPort, "Bind"))
            ?? new IPEndPoint(IPAddress.Loopback, AddressText.DefaultPort);

        if (options.Advertise?.Trim() is { } within && AddressText.IsInterfaceOrNetwork(within))
        {
            AdvertiseWithin = within;
        }
        else if (options.Advertise is { } advertise)
        {
            Advertise = Parse("Advertise", advertise, text => EndPoint(text, defaultPort: 0, "Advertise"));
        }

        KeysFile = options.KeysFile is null ? null : Parse("KeysFile", options.KeysFile, ExistingFile);
        Keys = [.. options.Keys.SelectMany(ParseKeys).Distinct()];
        Seeds = [.. options.Seeds.SelectMany(ParseSeeds)];
    }

    public IPEndPoint Bind { get; }

    public IPEndPoint? Advertise { get; }

    public string? AdvertiseWithin { get; }

    /// <summary>The file of keys; null if there is none, or it was set aside.</summary>
    public string? KeysFile { get; }

    public SwimKey[] Keys { get; }

    public SeedAddress[] Seeds { get; }

    /// <summary>Turns each value that was set aside into a warning or an error, after all code of the program has set its options.</summary>
    /// <param name="node">The options of the node, after <see cref="SwimOptions.ConfigureNode"/>.</param>
    /// <param name="providers">What the container adds.</param>
    /// <exception cref="ArgumentException">The program has not replaced such a value; the message names it.</exception>
    public SwimNodeOptions Settle(SwimNodeOptions node, RegisteredProviders providers)
    {
        var hasKeySource = KeysFile is not null || providers.Keys || node.KeyProvider is not null;
        var hasOwnKeys = node.Keys?.Except(_configuredKeys).Any() == true;

        foreach (var (setting, error) in _unusable)
        {
            var isReplaced = setting switch
            {
                "Bind" => !ReferenceEquals(node.BindEndPoint, Bind),
                "Advertise" => node.AdvertiseEndPoint is not null,
                "AllowedNetworks" => node.AllowedNetworks?.Count > 0,
                "Seeds" => providers.Seeds || HasOwnSeeds(node),
                _ => hasKeySource || hasOwnKeys,
            };
            node = isReplaced
                ? node.Warning(
                    $"{SwimOptionsReading.Describe(error)} That value is not used, because the program has set its own."
                )
                : throw error;
        }

        if (hasKeySource && node.Keys is { Count: > 0 } && !hasOwnKeys)
        {
            node = node.Warning(
                "Keys is not used, because the member has a KeysFile or a provider of keys. Set only one of them."
            );

            // The encryption is set again with the provider, because it needs keys.
            node = node with
            {
                Keys = [],
                WantedEncryption = node.KeyProvider is null ? null : node.WantedEncryption,
            };
        }

        // A host name looks like an interface, and the program may have resolved it.
        var isResolved =
            node.AdvertiseEndPoint is not null
            && _options.Report.IsConfigured("Advertise", _options.Advertise);
        return isResolved && node.AdvertiseWithin == AdvertiseWithin
            ? node with
            {
                AdvertiseWithin = null,
            }
            : node;
    }

    private static IPEndPoint EndPoint(string? text, int defaultPort, string field)
    {
        var advice = AddressText.IsInterfaceOrNetwork(text ??= "")
            ? $" For an interface or a network, set Bind to :7946 and Advertise to {text}."
            : "";
        return AddressText.Own(text, defaultPort)
            ?? throw new ArgumentException(
                $"{field} must be ADDRESS:PORT, for example 10.0.0.1:7946, but is '{text}'.{advice}",
                field
            );
    }

    private static string ExistingFile(string path)
    {
        Require(
            File.Exists(path),
            nameof(SwimOptions.KeysFile),
            $"must be a file that exists, or null for none, but there is none at that path, from {Environment.CurrentDirectory}; 'swim keygen' makes its content"
        );
        return path;
    }

    private bool HasOwnSeeds(SwimNodeOptions node) =>
        _options.SeedsFile is not null
        || node.SeedProviders is { Count: > 0 }
        || node.Seeds?.Except(_configuredSeeds).Any() == true;

    // An empty entry is an error, because a missing key must not leave the packets unencrypted. The message leaves out the entry, because the entry may be a
    // key with a typing error.
    private List<SwimKey> ParseKeys(string text, int index) =>
        ParseEntries(
            "Keys",
            text,
            AddressText.Entries(text).DefaultIfEmpty(""),
            entry => Parsed(SwimKey.Parse, entry, $"Entry {index + 1} of Keys is invalid."),
            _configuredKeys
        );

    private List<SeedAddress> ParseSeeds(string text) =>
        ParseEntries(
            "Seeds",
            text,
            AddressText.Entries(text),
            entry => Parsed(SeedAddress.Parse, entry, "Seeds has an invalid entry."),
            _configuredSeeds
        );

    private List<T> ParseEntries<T>(
        string setting,
        string text,
        IEnumerable<string> entries,
        Func<string, T> parse,
        List<T> configured
    )
    {
        var parsed = Parse(setting, text, _ => entries.Select(parse).ToList()) ?? [];

        if (_options.Report.IsConfigured(setting, text))
        {
            configured.AddRange(parsed);
        }

        return parsed;
    }

    /// <summary>The parsed value; null if it was set aside.</summary>
    private T? Parse<T>(string setting, string text, Func<string, T> parse)
        where T : class
    {
        try
        {
            return parse(text);
        }
        catch (ArgumentException error) when (_options.Report.IsConfigured(setting, text))
        {
            _unusable.Add((setting, error));
            return null;
        }
    }
}
