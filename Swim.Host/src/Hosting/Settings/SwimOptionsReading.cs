using System.Net;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>Makes the options of a node from the texts of <see cref="SwimOptions"/>.</summary>
internal static class SwimOptionsReading
{
    /// <summary>The options of the node. A text that cannot be parsed is added to the problems, and left out.</summary>
    public static SwimNodeOptions ToNodeOptions(this SwimOptions options, StartupProblems problems)
    {
        var within =
            options.Advertise?.Trim() is { } text && AddressText.IsInterfaceOrNetwork(text) ? text : null;
        var advertised = within is null ? options.Advertise : null;
        var bind = problems.Try(() => EndPoint(options.Bind, AddressText.DefaultPort, nameof(options.Bind)));

        return new SwimNodeOptions
        {
            BindEndPoint = bind ?? new IPEndPoint(IPAddress.Loopback, AddressText.DefaultPort),
            AdvertiseWithin = within,
            AdvertiseEndPoint = advertised is null
                ? null
                : problems.Try(() => EndPoint(advertised, defaultPort: 0, nameof(options.Advertise))),
            ClusterName = options.ClusterName,
            AcceptedClusterNames = [.. options.AcceptedClusterNames.Distinct()],
            AllowedNetworks =
            [
                .. problems
                    .ParseEach(options.AllowedNetworks.SelectMany(AddressText.Entries), Network)
                    .Distinct(),
            ],
            AcknowledgedChecks = [.. options.AcknowledgedChecks],
            Keys = [.. problems.ParseEach(options.Keys.Index(), Keys).SelectMany(keys => keys).Distinct()],
            WantedEncryption = options.IsEncryptionSet ? options.Encryption : null,
            Signing = options.Signing,
            Name = options.Name,
            Tags = new Dictionary<string, string>(options.Tags, StringComparer.Ordinal),
            Seeds = problems.ParseEach(options.Seeds.SelectMany(AddressText.Entries), Seed),
            MembersPath = options.MembersFile is "" ? null : options.MembersFile,
            Config = Config(options),
            JoinRetryMin = TimeSpan.FromTicks(
                Math.Clamp(options.JoinRetryMax.Ticks, 1, TimeSpan.TicksPerSecond / 2)
            ),
            JoinRetryMax = options.JoinRetryMax,
            AloneAfter = options.AloneAfter,
            LeasesWaitForSeeds = options.LeasesWaitForSeeds,
            StrictGuarantees = options.StrictGuarantees,
            FastCrashDetection = options.FastCrashDetection,
            SeedWarningDelay = options.SeedWarningDelay,
            SeedRefreshPeriod = options.SeedRefreshPeriod,
            LeaveTimeout = options.LeaveTimeout,
            Streams = options.Streams,
            RecordingPath = options.RecordingPath,
            RecordingMaxBytes = options.RecordingMaxBytes,
        };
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

    // An empty entry is an error, because a secret is missing. The message leaves out the entry, because the entry may be a key with a typing error.
    private static List<SwimKey> Keys((int Index, string Text) entry) =>
        [
            .. AddressText
                .Entries(entry.Text ?? "")
                .DefaultIfEmpty("")
                .Select(key => Parsed(SwimKey.Parse, key, $"Entry {entry.Index + 1} of Keys is invalid.")),
        ];

    private static SeedAddress Seed(string text) =>
        Parsed(SeedAddress.Parse, text, "Seeds has an invalid entry.");

    private static IPNetwork Network(string text) =>
        Parsed(NetworkSet.Parse, text, "AllowedNetworks cannot be used.");

    private static SwimConfig Config(SwimOptions options) =>
        options.Preset switch
        {
            SwimPreset.Wan => SwimConfig.Wan(),
            SwimPreset.Local => SwimConfig.Local(),
            _ => SwimConfig.Lan(),
        };
}
