using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>A preset for the timing parameters of the membership protocol.</summary>
public enum SwimPreset
{
    /// <summary>
    /// The preset for members in one data centre, with a probe period of 1 second. See
    /// <see cref="SwimConfig.Lan"/>.
    /// </summary>
    Lan = 0,

    /// <summary>
    /// The preset for members that communicate across the internet, with a probe period of 5 seconds. See
    /// <see cref="SwimConfig.Wan"/>.
    /// </summary>
    Wan = 1,

    /// <summary>
    /// The preset for tests on one machine, with a probe period of 200 ms. See
    /// <see cref="SwimConfig.Local"/>.
    /// </summary>
    Local = 2,
}

/// <summary>
/// The options of the member that <c>AddSwim</c> registers. They are bound to a configuration section or set
/// in code, and validated when the host starts.
/// </summary>
public sealed class SwimOptions
{
    /// <summary>
    /// The name of the configuration section that <c>AddSwim</c> reads by default: <c>Swim</c>.
    /// </summary>
    public const string SectionName = "Swim";

    /// <summary>
    /// The endpoint to listen on, such as <c>10.0.0.1:7946</c>, <c>0.0.0.0:7946</c> or <c>[::]:7946</c>. The
    /// default is <c>127.0.0.1:7946</c>, which only this machine can reach. In Development, the default is a
    /// free port if 7946 is taken.
    /// </summary>
    /// <remarks>
    /// Port 0 takes a free port, and <c>:7946</c> is short for <c>0.0.0.0:7946</c>. An address without a
    /// port, or <c>localhost</c>, uses port 7946, or a free one if that is taken. With a wildcard address,
    /// the member advertises the address from which this machine reaches the seeds, unless
    /// <see cref="Advertise"/> is set.
    /// </remarks>
    public string Bind
    {
        get;
        set
        {
            IsBindSet = true;
            field = value;
        }
    } = "127.0.0.1:7946";

    /// <summary>
    /// The endpoint at which other members reach this one, if it differs from <see cref="Bind"/>, for example
    /// behind NAT. The default is null.
    /// </summary>
    /// <remarks>
    /// An address without a port, or with port 0, uses the port that the member listens on. An interface,
    /// such as <c>eth1</c>, or a network, such as <c>10.0.2.0/24</c>, selects this machine's address there.
    /// </remarks>
    public string? Advertise { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.ClusterName"/>
    public string ClusterName { get; set; } = "swim";

    /// <inheritdoc cref="SwimNodeOptions.AcceptedClusterNames"/>
    public IList<string> AcceptedClusterNames { get; } = [];

    /// <summary>
    /// The address ranges that members may use, such as <c>10.0.0.0/16</c> or <c>fd00::/64</c>, or single
    /// addresses. Packets, connections, seeds and members outside them are refused. An empty list, the
    /// default, allows all addresses.
    /// </summary>
    public IList<string> AllowedNetworks { get; } = [];

    /// <summary>
    /// The cluster's encryption keys in Base64, as <c>swim keygen</c> prints them. The first key encrypts
    /// packets, and all are accepted. Only a member on loopback in Development needs none.
    /// </summary>
    /// <remarks>Prefer <see cref="KeysFile"/>, which is updated when the keys are rotated.</remarks>
    public IList<string> Keys { get; } = [];

    /// <summary>
    /// The path of a file with the encryption keys, one per line, to use instead of <see cref="Keys"/>; null
    /// for none. The member watches the file, and rewrites it when the cluster's keys change.
    /// </summary>
    public string? KeysFile { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.Encryption"/>
    public SwimEncryption Encryption
    {
        get;
        set
        {
            IsEncryptionSet = true;
            field = value;
        }
    }

    /// <inheritdoc cref="SwimNodeOptions.Signing"/>
    public SwimSigning Signing { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.Name"/>
    public string? Name { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.Tags"/>
    public IDictionary<string, string> Tags { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// The addresses of members to join through, such as <c>10.0.0.1:7946</c> or
    /// <c>swim.example.org:7946</c>. Outside Development, a service needs seeds from here or from a
    /// provider.
    /// </summary>
    /// <remarks>
    /// A DNS name expands to all its addresses, and a name such as <c>_swim._udp.example.org</c> to all its
    /// SRV records.
    /// </remarks>
    public IList<string> Seeds { get; } = [];

    /// <summary>
    /// The path of a file with additional seeds, one per line; null for none. The member watches the file for
    /// changes.
    /// </summary>
    public string? SeedsFile { get; set; }

    /// <summary>
    /// The path of a file in which the member remembers other members over a restart; empty for none. With null, a
    /// service outside Development that has a fixed port uses a file in systemd's state directory or in the user's profile.
    /// </summary>
    public string? MembersFile { get; set; }

    /// <summary>
    /// The preset for the protocol's timing, which should be the same on all members. The default is
    /// <see cref="SwimPreset.Lan"/>.
    /// </summary>
    public SwimPreset Preset { get; set; } = SwimPreset.Lan;

    /// <summary>
    /// The number of active members, including the local one, below which the health check reports Degraded.
    /// It must be at least 1, which is the default.
    /// </summary>
    public int MinimumMembers { get; set; } = 1;

    /// <summary>
    /// The name of the service that this member is an instance of, such as <c>shop</c>, in a cluster that
    /// several services share.
    /// </summary>
    /// <remarks>
    /// The member gets the tag <c>instance-of</c> with this value. Only members with the same tag then count
    /// for <see cref="MinimumMembers"/> and own the keys of <c>AddOwnership</c>. With null, the default, all
    /// members do.
    /// </remarks>
    public string? InstanceOf { get; set; }

    /// <summary>
    /// Whether only members with the same <see cref="InstanceOf"/> may see this member's dashboard pages, and
    /// run or cancel its jobs. The shared record of a failed run then has only the type of its exception.
    /// </summary>
    public bool PrivatePages { get; set; }

    /// <summary>
    /// How long host startup waits for the member to join before it fails. With null, the default, startup
    /// does not wait, which the first member of a cluster needs.
    /// </summary>
    /// <remarks>The value must be more than zero and at most 49 days.</remarks>
    public TimeSpan? JoinTimeout { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.AloneAfter"/>
    public TimeSpan AloneAfter { get; set; } = Timeout.InfiniteTimeSpan;

    /// <inheritdoc cref="SwimNodeOptions.LeasesWaitForSeeds"/>
    public bool LeasesWaitForSeeds { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.StrictGuarantees"/>
    public bool StrictGuarantees { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.FastCrashDetection"/>
    public bool FastCrashDetection { get; set; } = true;

    /// <inheritdoc cref="SwimNodeOptions.SeedWarningDelay"/>
    public TimeSpan SeedWarningDelay { get; set; } = SwimNodeOptions.DefaultSeedWarningDelay;

    /// <inheritdoc cref="SwimNodeOptions.JoinRetryMax"/>
    public TimeSpan JoinRetryMax { get; set; } = TimeSpan.FromSeconds(4);

    /// <inheritdoc cref="SwimNodeOptions.SeedRefreshPeriod"/>
    public TimeSpan? SeedRefreshPeriod { get; set; } = TimeSpan.FromMinutes(1);

    /// <inheritdoc cref="SwimNodeOptions.LeaveTimeout"/>
    public TimeSpan LeaveTimeout { get; set; } = SwimNodeOptions.DefaultLeaveTimeout;

    /// <summary>
    /// How long the member drains at shutdown before it leaves the cluster. While it drains, it has the tag
    /// <see cref="MemberMetadata.DrainingTag"/>, so that other members send it no new work.
    /// </summary>
    /// <remarks>
    /// The other hosted services stop only afterwards, so the time must be shorter than the host's shutdown
    /// timeout. It is at most one day. With zero the member leaves at once, and so it does with null, unless
    /// a package sets another default. A member that knows no other member leaves at once.
    /// </remarks>
    public TimeSpan? DrainTime { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.Streams"/>
    public bool Streams { get; set; } = true;

    /// <inheritdoc cref="SwimNodeOptions.RecordingPath"/>
    public string? RecordingPath { get; set; }

    /// <inheritdoc cref="SwimNodeOptions.RecordingMaxBytes"/>
    public long? RecordingMaxBytes { get; set; }

    /// <summary>
    /// A callback that changes the <see cref="SwimNodeOptions"/> after all other settings were applied. Use
    /// it for options that this class does not have. It can be set only in code.
    /// </summary>
    [JsonIgnore]
    public Func<SwimNodeOptions, SwimNodeOptions>? ConfigureNode { get; set; }

    /// <summary>
    /// The names of settings in the member's configuration section that your own code reads, and that the
    /// member should ignore. Any other unknown name prevents startup.
    /// </summary>
    public IList<string> IgnoredSettings { get; } = [];

    /// <inheritdoc cref="SwimNodeOptions.AcknowledgedChecks"/>
    public IList<string> AcknowledgedChecks { get; } = [];

    /// <summary>Whether <see cref="Bind"/> was set, if only to its default.</summary>
    internal bool IsBindSet { get; private set; }

    /// <summary>Whether <see cref="Encryption"/> was set, if only to its default.</summary>
    internal bool IsEncryptionSet { get; private set; }

    /// <summary>The tags that all instances of this service have: none, or the one for <see cref="InstanceOf"/>.</summary>
    internal IReadOnlyDictionary<string, string> ServiceTags =>
        string.IsNullOrEmpty(InstanceOf)
            ? MemberMetadata.None.Tags
            : new Dictionary<string, string> { [ServiceTag.Key] = InstanceOf };

    /// <summary>Whether a member with these tags is an instance of this service.</summary>
    internal bool IsInstance(IReadOnlyDictionary<string, string> tags) =>
        string.IsNullOrEmpty(InstanceOf) || tags.GetValueOrDefault(ServiceTag.Key) == InstanceOf;

    /// <summary>The names and values in the configuration that cannot be read. They prevent startup, unless their names are ignored.</summary>
    internal List<(string Name, string Message)> Mistakes { get; } = [];

    /// <summary>The entries that each list has from the configuration.</summary>
    internal Dictionary<IList<string>, List<string>> ConfiguredEntries { get; } = [];

    internal bool Ignores(string name) => IgnoredSettings.Contains(name, StringComparer.OrdinalIgnoreCase);
}
