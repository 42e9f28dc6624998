using static Swim.Host.Bounds;

namespace Swim.Host;

/// <summary>
/// The settings of a service's member. They take one way, once: the configuration is read, the program's code changes it, and the result is
/// validated. A running member keeps them, even if a file of the configuration changes.
/// </summary>
internal sealed class MemberSettings : IDisposable
{
    private const int MaxTimerDays = 49;

    private readonly FileKeyProvider? _keysFile;

    /// <param name="options">The configuration, after the program's <c>Configure</c> callbacks.</param>
    /// <param name="registeredKeys">The provider of keys in the container, if there is one.</param>
    /// <param name="hasRegisteredSeeds">Whether the container has a provider of seeds, other than a database.</param>
    /// <param name="hasDatabaseSeeds">Whether the program has called <c>AddDatabaseSeeds</c>.</param>
    /// <param name="isDevelopment">Whether the member may be meant for one machine.</param>
    public MemberSettings(
        SwimOptions options,
        ISwimKeyProvider? registeredKeys,
        bool hasRegisteredSeeds,
        bool hasDatabaseSeeds,
        bool isDevelopment
    )
    {
        Options = options;
        var mistakes = options.Mistakes.FindAll(mistake => !options.Ignores(mistake.Name));
        mistakes.ForEach(mistake => Problems.Add(PrintableText.Of(mistake.Message)));

        var parsed = options.ToNodeOptions(Problems);
        var node = options.ConfigureNode?.Invoke(parsed) ?? parsed;

        // All further checks assume that the callback has left no part null.
        node = Problems.Check(node.RequireParts) ? node : parsed;
        _keysFile = options.KeysFile is null ? null : Problems.Try(() => OpenKeysFile(options.KeysFile));
        Problems.Check(() => _keysFile?.GetKeys());
        var keepsBind = ReferenceEquals(node.BindEndPoint, parsed.BindEndPoint);
        HasDefaultBind = keepsBind && !options.IsBindSet;
        var hasDevelopmentBind = isDevelopment && HasDefaultBind && !node.IsReachable;
        Node = node with
        {
            KeyProvider = HasOneSourceOfKeys(node, registeredKeys)
                ? _keysFile ?? registeredKeys ?? node.KeyProvider
                : null,
            HasDevelopmentBind = hasDevelopmentBind,
            IgnoresDatabaseSeeds = hasDevelopmentBind && hasDatabaseSeeds,
            IsPortOptional = hasDevelopmentBind || (keepsBind && AddressText.LacksPort(options.Bind)),
        };

        if (!isDevelopment && options.MembersFile is null && Node.MembersPath is null)
        {
            Node = Node with { MembersPath = DefaultMembersFile.PathOf(Node), HasDefaultMembersPath = true };
        }

        var unread = mistakes.ConvertAll(mistake => SettingsBinder.NameOf(mistake.Name));
        var hasInvalidKeys = unread.Contains("Keys") || (options.Keys.Count > 0 && parsed.Keys.Count == 0);
        var hasInvalidSeeds =
            unread.Contains("Seeds")
            || (options.Seeds.SelectMany(AddressText.Entries).Any() && parsed.Seeds.Count == 0);
        HasKeys =
            node.HasKeys || options.KeysFile is not null || registeredKeys is not null || hasInvalidKeys;
        HasSeedProviders =
            node.SeedProviders.Count > 0
            || options.SeedsFile is not null
            || hasRegisteredSeeds
            || (hasDatabaseSeeds && UsesDatabase);
        HasSeeds = node.Seeds.Count > 0 || HasSeedProviders || hasInvalidSeeds;

        foreach (var check in OwnChecks().Concat(Node.Checks(OptionNames.OfService)))
        {
            Problems.Check(check);
        }
    }

    public SwimOptions Options { get; }

    /// <summary>The options of the node, without what the container adds when the member starts. They are valid if there are no problems.</summary>
    public SwimNodeOptions Node { get; }

    /// <summary>Whether keys are set, even if they are among the problems.</summary>
    public bool HasKeys { get; }

    /// <summary>Whether seeds are set, even if they are among the problems.</summary>
    public bool HasSeeds { get; }

    /// <summary>Whether a file, a database or another provider gives seeds.</summary>
    public bool HasSeedProviders { get; }

    /// <summary>Whether neither the configuration nor the program has chosen the member's address.</summary>
    public bool HasDefaultBind { get; }

    /// <summary>
    /// R17.14: whether the member uses the seeds and the witness in a database. Developers and test hosts share a database or have none, so a member with the
    /// default address of Development does not.
    /// </summary>
    public bool UsesDatabase => !Node.HasDevelopmentBind;

    public StartupProblems Problems { get; } = new();

    /// <summary>The ids of the keys that the member starts with; empty if it has none, or its provider cannot tell yet.</summary>
    public IReadOnlyList<string> ReadKeyIds()
    {
        try
        {
            return [.. (Node.KeyProvider?.GetKeys() ?? Node.Keys).Select(key => key.Id)];
        }
#pragma warning disable CA1031 // A provider may need a service that has not started yet. The member reports a failure that lasts.
        catch (Exception)
#pragma warning restore CA1031
        {
            return [];
        }
    }

    public void Dispose() => _keysFile?.Dispose();

    // The message leaves out the path, because the path may be a key with a typing error.
    private static FileKeyProvider OpenKeysFile(string path)
    {
        Require(
            File.Exists(path),
            nameof(SwimOptions.KeysFile),
            $"must be a file that exists, but there is none at that path, from {Environment.CurrentDirectory}. 'swim keygen' makes its content"
        );
        return new FileKeyProvider(path);
    }

    private bool HasOneSourceOfKeys(SwimNodeOptions node, ISwimKeyProvider? registered)
    {
        (string Name, bool IsSet)[] sources =
        [
            (nameof(Options.KeysFile), Options.KeysFile is not null),
            (nameof(node.Keys), node.Keys.Count > 0),
            (nameof(node.KeyProvider), node.KeyProvider is not null),
            (nameof(ISwimKeyProvider), registered is not null),
        ];

        if (sources.Where(source => source.IsSet).ToList() is [var one, var other, ..])
        {
            Problems.Add(
                $"{one.Name} and {other.Name} are both set. Set one of them. An empty value clears that of an earlier source."
            );
            return false;
        }

        return true;
    }

    /// <summary>The checks of the settings that a node lacks.</summary>
    private Action[] OwnChecks() =>
        [
            () =>
                Require(
                    Options.MinimumMembers >= 1,
                    nameof(Options.MinimumMembers),
                    "must be at least 1",
                    Options.MinimumMembers
                ),
            () =>
                Require(
                    Options.JoinTimeout is null or { TotalDays: > 0 and <= MaxTimerDays },
                    nameof(Options.JoinTimeout),
                    $"must be more than zero and at most {MaxTimerDays} days, as in 30s, or empty not to wait",
                    Options.JoinTimeout
                ),
            () =>
                Require(
                    Enum.IsDefined(Options.Preset),
                    nameof(Options.Preset),
                    "must be Lan, Wan or Local",
                    Options.Preset
                ),
            () => RequireDurationOrZero(Options.DrainTime ?? TimeSpan.Zero, nameof(Options.DrainTime)),
            () =>
                Require(
                    !(Options.DrainTime > TimeSpan.Zero) || Node.WireProtocol?.HasSharedItems != false,
                    nameof(Options.DrainTime),
                    "must be zero or null with this WireProtocol, which has no packets for tags"
                ),
            () =>
                Require(
                    Options is not { PrivatePages: true, ServiceTags.Count: 0 },
                    nameof(Options.PrivatePages),
                    "keeps no member out without InstanceOf. Set InstanceOf to the name of this service"
                ),
            () =>
                Require(
                    Node.Messaging == new MessagingOptions(),
                    nameof(Node.Messaging),
                    "has no effect in ConfigureNode. Set it with ConfigureMessaging"
                ),
            () => RequirePath(Options.SeedsFile, nameof(Options.SeedsFile), "for none"),
            RequireOwnFiles,
        ];

    /// <summary>The member would write over its keys or its seeds.</summary>
    private void RequireOwnFiles()
    {
        (string Name, string? Path)[] files =
        [
            (nameof(Options.MembersFile), Node.MembersPath),
            (nameof(Options.KeysFile), Options.KeysFile),
            (nameof(Options.SeedsFile), Options.SeedsFile),
        ];

        foreach (
            var same in files
                .Where(file => !string.IsNullOrWhiteSpace(file.Path))
                .GroupBy(file => TextFile.Target(file.Path!), file => file.Name)
        )
        {
            Require(same.Count() == 1, string.Join(" and ", same), "name one file. Give each its own");
        }
    }
}
