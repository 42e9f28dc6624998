using System.Net;
using System.Text;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>Reads the options of a node from the texts of <see cref="SwimOptions"/>.</summary>
internal static class SwimOptionsReading
{
    private const int MaxTimerDays = 49;

    /// <summary>The options of the node, with the warnings about values that are not used.</summary>
    /// <exception cref="ArgumentException">A field cannot be used; the message names it.</exception>
    public static SwimNodeOptions ToNodeOptions(this SwimOptions options) => options.Resolve(default).Node;

    /// <summary>The options of the node, and the file of keys that it is to use.</summary>
    /// <exception cref="ArgumentException">A field cannot be used; the message names it.</exception>
    public static (SwimNodeOptions Node, string? KeysFile) Resolve(
        this SwimOptions options,
        RegisteredProviders providers
    )
    {
        RequireOwnBounds(options);
        var values = new ConfiguredValues(options);
        var node = new SwimNodeOptions
        {
            BindEndPoint = values.Bind,
            AdvertiseWithin = values.AdvertiseWithin,
            AdvertiseEndPoint = values.Advertise,
            ClusterName = options.ClusterName,
            AcceptedClusterNames = [.. options.AcceptedClusterNames.Distinct()],
            AllowedNetworks =
            [
                .. options.AllowedNetworks.SelectMany(AddressText.Entries).Select(Network).Distinct(),
            ],
            AcknowledgedChecks = [.. options.AcknowledgedChecks],
            Keys = values.Keys,
            Signing = options.Signing,
            Name = options.Name,
            Tags = new Dictionary<string, string>(options.Tags, StringComparer.Ordinal),
            Seeds = values.Seeds,
            MembersPath = options.MembersFile,
            Config = Config(options),
            JoinRetryMin = TimeSpan.FromTicks(
                Math.Min(TimeSpan.TicksPerSecond / 2, options.JoinRetryMax.Ticks)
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

        // With a provider it is set later, as it needs keys.
        node = node.HasKeys && options.WantsEncryption ? node with { Encryption = options.Encryption } : node;
        node = values.Settle(options.ConfigureNode?.Invoke(node) ?? node, providers);
        var keepsBind = ReferenceEquals(node.BindEndPoint, values.Bind);
        node = node with
        {
            IsPortOptional = keepsBind && AddressText.LacksPort(options.Bind),
            HasDefaultBind = keepsBind && !options.IsBindSet,
        };
        node.Validate();
        RequireOwnFiles(options, node, values.KeysFile);
        Require(
            !(options.DrainTime > TimeSpan.Zero) || node.WireProtocol?.HasSharedItems != false,
            nameof(options.DrainTime),
            "must be zero or null with this WireProtocol, which has no packets for tags"
        );
        return (node, values.KeysFile);
    }

    /// <summary>
    /// The message of a check, for the reader of these options. The node has other names for some of them, which a reader would set
    /// without any effect.
    /// </summary>
    public static string Describe(ArgumentException error) =>
        new StringBuilder(UnknownSettings.WithoutKeys(error.Message).Split(" (Parameter '")[0])
            .Replace(nameof(SwimNodeOptions.AdvertiseEndPoint), nameof(SwimOptions.Advertise))
            .Replace(nameof(SwimNodeOptions.AdvertiseWithin), nameof(SwimOptions.Advertise))
            .Replace(nameof(SwimNodeOptions.BindEndPoint), nameof(SwimOptions.Bind))
            .Replace(nameof(SwimNodeOptions.MembersPath), nameof(SwimOptions.MembersFile))
            .ToString();

    private static IPNetwork Network(string text) =>
        Parsed(
            NetworkSet.Parse,
            text,
            "AllowedNetworks cannot be used.",
            nameof(SwimOptions.AllowedNetworks)
        );

    private static void RequireOwnBounds(SwimOptions options)
    {
        Require(
            options.MinimumMembers >= 1,
            nameof(options.MinimumMembers),
            "must be at least 1",
            options.MinimumMembers
        );
        Require(
            options.JoinTimeout is null || options.JoinTimeout.Value.TotalDays is > 0 and <= MaxTimerDays,
            nameof(options.JoinTimeout),
            $"must be more than zero and at most {MaxTimerDays} days, as in 00:00:30, or null not to wait",
            options.JoinTimeout
        );
        RequirePath(options.SeedsFile, nameof(options.SeedsFile), "for none");
        Require(
            Enum.IsDefined(options.Preset),
            nameof(options.Preset),
            "must be Lan, Wan or Local",
            options.Preset
        );
        RequireDurationOrZero(options.DrainTime ?? TimeSpan.Zero, nameof(options.DrainTime));
    }

    /// <summary>The member would write over its keys or its seeds.</summary>
    private static void RequireOwnFiles(SwimOptions options, SwimNodeOptions node, string? keysFile)
    {
        (string Name, string? Path)[] files =
        [
            (nameof(options.MembersFile), node.MembersPath),
            (nameof(options.KeysFile), keysFile),
            (nameof(options.SeedsFile), options.SeedsFile),
        ];

        foreach (
            var same in files
                .Where(file => file.Path is not null)
                .GroupBy(file => TextFile.Target(file.Path!), file => file.Name)
        )
        {
            Require(same.Count() == 1, string.Join(" and ", same), "name one file. Give each its own");
        }
    }

    private static SwimConfig Config(SwimOptions options) =>
        options.Preset switch
        {
            SwimPreset.Wan => SwimConfig.Wan(),
            SwimPreset.Local => SwimConfig.Local(),
            _ => SwimConfig.Lan(),
        };
}
