using System.Net;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>Reads the options of a node from the texts of <see cref="SwimOptions"/>.</summary>
internal static class SwimOptionsReading
{
    private const int MaxTimerDays = 49;

    /// <summary>The options of the node.</summary>
    /// <exception cref="ArgumentException">A field cannot be used; the message names it.</exception>
    public static SwimNodeOptions ToNodeOptions(this SwimOptions options)
    {
        RequireOwnBounds(options);
        var within =
            options.Advertise?.Trim() is { } text && AddressText.IsInterfaceOrNetwork(text) ? text : null;

        var node = new SwimNodeOptions
        {
            BindEndPoint = EndPoint(options.Bind, AddressText.DefaultPort, nameof(options.Bind)),
            AdvertiseWithin = within,
            AdvertiseEndPoint =
                within is null && options.Advertise is { } advertise
                    ? EndPoint(advertise, defaultPort: 0, nameof(options.Advertise))
                    : null,
            ClusterName = options.ClusterName,
            AcceptedClusterNames = [.. options.AcceptedClusterNames.Distinct()],
            // An empty entry is a key that is missing, and must not leave the packets plain.
            Keys =
            [
                .. options
                    .Keys.SelectMany(text => AddressText.Entries(text).DefaultIfEmpty(""))
                    .Distinct()
                    .Select(Key),
            ],
            Signing = options.Signing,
            Name = options.Name,
            Tags = new Dictionary<string, string>(options.Tags, StringComparer.Ordinal),
            Seeds = [.. options.Seeds.SelectMany(AddressText.Entries).Select(Seed)],
            MembersPath = options.MembersFile,
            Config = Config(options),
            JoinRetryMin = TimeSpan.FromTicks(
                Math.Min(TimeSpan.TicksPerSecond / 2, options.JoinRetryMax.Ticks)
            ),
            JoinRetryMax = options.JoinRetryMax,
            AloneAfter = options.AloneAfter,
            SeedRefreshPeriod = options.SeedRefreshPeriod,
            LeaveTimeout = options.LeaveTimeout,
            Streams = options.Streams,
            RecordingPath = options.RecordingPath,
            RecordingMaxBytes = options.RecordingMaxBytes,
        };

        // With a provider it is set later, as it needs keys.
        node = node.HasKeys && options.WantsEncryption ? node with { Encryption = options.Encryption } : node;
        node = options.ConfigureNode?.Invoke(node) ?? node;
        node.Validate();
        RequireOwnFiles(options, node);
        Require(
            !(options.DrainTime > TimeSpan.Zero) || node.WireProtocol?.HasSharedItems != false,
            nameof(options.DrainTime),
            "must be zero or null with this WireProtocol, which has no packets for tags"
        );
        return node;
    }

    private static void RequireOwnBounds(SwimOptions options)
    {
        Require(options.MinimumMembers >= 1, nameof(options.MinimumMembers), "must be at least 1");
        Require(
            options.JoinTimeout is null || options.JoinTimeout.Value.TotalDays is > 0 and <= MaxTimerDays,
            nameof(options.JoinTimeout),
            $"must be more than zero and at most {MaxTimerDays} days, as in 00:00:30, or null not to wait"
        );
        RequirePath(options.SeedsFile, nameof(options.SeedsFile), "for none");
        Require(
            options.KeysFile is null || File.Exists(options.KeysFile),
            nameof(options.KeysFile),
            $"must be a file that exists, or null for none, but there is none at that path, from {Environment.CurrentDirectory}; 'swim keygen' makes its content"
        );
        Require(Enum.IsDefined(options.Preset), nameof(options.Preset), "must be Lan, Wan or Local");
        RequireDurationOrZero(options.DrainTime ?? TimeSpan.Zero, nameof(options.DrainTime));
    }

    /// <summary>The member would write over its keys or its seeds.</summary>
    private static void RequireOwnFiles(SwimOptions options, SwimNodeOptions node)
    {
        (string Name, string? Path)[] files =
        [
            (nameof(options.MembersFile), node.MembersPath),
            (nameof(options.KeysFile), options.KeysFile),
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

    // Without the entry: it may be a key with a typing error.
    private static SwimKey Key(string text, int index) =>
        Parsed(SwimKey.Parse, text, $"Entry {index + 1} of Keys is invalid.");

    private static SeedAddress Seed(string text) =>
        Parsed(SeedAddress.Parse, text, "Seeds has an invalid entry.");
}
