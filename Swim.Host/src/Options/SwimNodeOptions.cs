using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Recording;

namespace Swim.Host;

/// <summary>The options of a <see cref="SwimNode"/>. They are validated when the node starts.</summary>
public sealed partial record SwimNodeOptions
{
    /// <summary>The query that every node answers, with nothing: that it answers is the answer.</summary>
    internal const string PingQuery = "ping";

    /// <summary>Creates options with the default values.</summary>
    public SwimNodeOptions() { }

    // The second parameter tells this constructor from the private one that the compiler writes for `with`, which copies every field.
    /// <summary>
    /// Copies options. F# has no <c>with</c> for this type, and changes an option by writing <c>SwimNodeOptions(options, Name = "a")</c>.
    /// </summary>
    /// <param name="original">The options to copy.</param>
    /// <param name="bindEndPoint">The <see cref="BindEndPoint"/> of the copy, or null to keep it.</param>
    [SetsRequiredMembers]
    public SwimNodeOptions(SwimNodeOptions original, IPEndPoint? bindEndPoint = null)
        : this(original ?? throw new ArgumentNullException(nameof(original))) =>
        BindEndPoint = bindEndPoint ?? BindEndPoint;

    /// <summary>The endpoint to listen on. Port 0 takes a free port.</summary>
    /// <remarks>
    /// With a wildcard address such as <c>0.0.0.0</c>, the node advertises the address from which this
    /// machine reaches the seeds, and follows changes of that address, unless <see cref="AdvertiseEndPoint"/>
    /// is set.
    /// </remarks>
    [JsonConverter(typeof(SwimValueJsonConverterFactory))]
    public required IPEndPoint BindEndPoint { get; init; }

    /// <summary>
    /// The endpoint at which other members reach this node, if it differs from <see cref="BindEndPoint"/>.
    /// The default is null.
    /// </summary>
    /// <remarks>
    /// Set it behind NAT, or when the node listens on a wildcard address on a machine with several addresses.
    /// Port 0 means the port that the node listens on.
    /// </remarks>
    [JsonConverter(typeof(SwimValueJsonConverterFactory))]
    public IPEndPoint? AdvertiseEndPoint { get; init; }

    /// <summary>
    /// The interface, such as <c>eth1</c>, or network, such as <c>10.0.2.0/24</c>, from which a node that
    /// listens on a wildcard address takes the address that it advertises. Null, the default, allows any.
    /// </summary>
    public string? AdvertiseWithin { get; init; }

    /// <summary>
    /// The name of the cluster, of 1 to 80 characters. The default is <c>swim</c>. Packets with another
    /// cluster name are rejected, which keeps clusters on one network apart.
    /// </summary>
    public string ClusterName { get; init; } = DefaultClusterName;

    internal static string DefaultClusterName => "swim";

    /// <summary>
    /// Additional cluster names whose packets the member accepts, at most 7. They let you rename a running
    /// cluster.
    /// </summary>
    /// <remarks>
    /// First make all members accept the new name. Then give them the new name and let them accept the old
    /// one. Finally remove the old one.
    /// </remarks>
    public IReadOnlyList<string> AcceptedClusterNames { get; init; } = [];

    /// <summary>
    /// The address ranges that members may use, at most 256. An empty list, the default, allows all addresses.
    /// </summary>
    /// <remarks>
    /// The node refuses packets and connections from other addresses, ignores members that advertise one, and
    /// sends nothing there. Its own address must be within the ranges. IPv4 and IPv6 need separate ranges.
    /// Give all members the same list.
    /// </remarks>
    [JsonConverter(typeof(SwimValueJsonConverterFactory))]
    public IReadOnlyList<IPNetwork> AllowedNetworks { get; init; } = [];

    /// <summary>
    /// The cluster's encryption keys, at most 16. The first key encrypts packets, and all are accepted.
    /// </summary>
    /// <remarks>
    /// Without keys, any sender that reaches the port can act as a member. So a node that other machines can reach
    /// starts only with keys, or if <see cref="AcknowledgedChecks"/> has <c>no-key</c>.
    /// </remarks>
    public IReadOnlyList<SwimKey> Keys { get; init; } = [];

    /// <summary>
    /// The provider that loads and saves the encryption keys, to use instead of <see cref="Keys"/>, so that
    /// rotated keys survive a restart; null for none. The node does not dispose it.
    /// </summary>
    public ISwimKeyProvider? KeyProvider { get; init; }

    /// <summary>
    /// How long the cluster keeps accepting a replaced encryption key, for members that went Down but may
    /// still be running: more than zero and at most one day. The default is one hour.
    /// </summary>
    public TimeSpan KeyRetention { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Whether a member that has encryption keys also sends or accepts unencrypted packets. The default is
    /// <see cref="SwimEncryption.Required"/>. Setting it without keys is an error.
    /// </summary>
    public SwimEncryption Encryption
    {
        get => WantedEncryption ?? default;
        init => WantedEncryption = value;
    }

    /// <summary>
    /// Whether members sign their incarnation numbers, so that a holder of the cluster's keys cannot refute
    /// or leave in another member's name. The default is <see cref="SwimSigning.None"/>.
    /// </summary>
    /// <remarks>Signing adds 65 bytes to each record and each packet of a member that has refuted.</remarks>
    public SwimSigning Signing { get; init; }

    /// <summary>The wire protocol of the cluster, or null, the default, for Swim's own.</summary>
    /// <remarks>
    /// With <c>FocaProtocol.ForNodes</c> of the package Swim.Foca, the node joins Rust services that use
    /// foca. Encryption keys, names, tags, queries and streams are then not available.
    /// </remarks>
    public WireProtocol<NodeIdentity>? WireProtocol { get; init; }

    /// <summary>
    /// The member's human-readable name, such as <c>web-1</c>, of 1 to 255 characters; null for none. All
    /// members see it.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>
    /// The member's initial tags: key-value pairs, such as <c>zone</c> = <c>eu-1</c>, that all members see.
    /// </summary>
    /// <remarks>
    /// A key has 1 to 80 characters, and all tags and the name together take at most 64 KiB.
    /// <see cref="SwimNode.UpdateTagsAsync"/> changes them at run time.
    /// </remarks>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// The handlers that answer cluster queries, by query name. Every node answers <c>ping</c> without a
    /// handler.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, QueryHandler> QueryHandlers { get; init; } =
        ReadOnlyDictionary<string, QueryHandler>.Empty;

    /// <summary>
    /// The addresses of members to join through; one that answers is enough. Without seeds, the node starts a
    /// new cluster.
    /// </summary>
    /// <remarks>
    /// A DNS name is resolved at each attempt, and expands to all its addresses or SRV records.
    /// </remarks>
    public IReadOnlyList<SeedAddress> Seeds { get; init; } = [];

    /// <summary>
    /// Providers that supply seeds in addition to <see cref="Seeds"/>. The node does not dispose them.
    /// </summary>
    public IReadOnlyList<ISeedProvider> SeedProviders { get; init; } = [];

    /// <summary>
    /// How long a member waits for a seed to answer before it acts as a cluster of one, and for a shared state that
    /// has stopped arriving, from zero to one day. With the default, <see cref="Timeout.InfiniteTimeSpan"/>, it
    /// waits for as long as a cluster may be running.
    /// </summary>
    /// <remarks>
    /// With a limit, a member that is cut off from its seeds owns all keys, and runs the jobs a second time unless
    /// <see cref="LeasesWaitForSeeds"/> is set. It keeps trying its seeds. See <see cref="SwimNode.IsJoining"/>.
    /// </remarks>
    public TimeSpan AloneAfter { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>
    /// Whether jobs, leaders and workers keep waiting for a silent seed when a time above zero in
    /// <see cref="AloneAfter"/> has passed. The default is false.
    /// </summary>
    public bool LeasesWaitForSeeds { get; init; }

    /// <summary>
    /// Whether jobs, leaders, workers and caches never infer that a silent process has ended. Instances that
    /// start during a fault can still begin a second lease. The default is false.
    /// </summary>
    /// <remarks>
    /// Give it to all instances. A job then moves about 21 seconds after a crash instead of 4, and stops while it has no quorum, whatever
    /// its <c>MaxPartitionTime</c> says. After a crash, caches keep entries only briefly until a witness or an operator confirms the end.
    /// </remarks>
    public bool StrictGuarantees { get; init; }

    /// <summary>
    /// How long the first instance waits before it warns that no seed answers, if no process listens at its
    /// seeds: from zero to one day. The default is one minute, in which the other instances can start.
    /// </summary>
    public TimeSpan SeedWarningDelay { get; init; } = DefaultSeedWarningDelay;

    internal static TimeSpan DefaultSeedWarningDelay => TimeSpan.FromMinutes(1);

    /// <summary>
    /// The interval at which a member that has joined contacts the seeds that are not in its cluster: more
    /// than zero and at most one day. The default is one minute.
    /// </summary>
    /// <remarks>
    /// This merges clusters that formed separately, for example because DNS did not list all members yet.
    /// With null, seeds are contacted only while no active member is known.
    /// </remarks>
    public TimeSpan? SeedRefreshPeriod { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The path of a file in which the member saves its generation and up to 32 other members, so that it can
    /// rejoin without seeds after a restart; null for none.
    /// </summary>
    /// <remarks>
    /// Each member needs its own file. The member saves changes within five seconds. A damaged file is
    /// logged and replaced.
    /// </remarks>
    public string? MembersPath { get; init; }

    /// <summary>
    /// The timing and size parameters of the membership protocol, which should be the same on all members.
    /// The default is <see cref="SwimConfig.Lan"/>.
    /// </summary>
    public SwimConfig Config { get; init; } = SwimConfig.Lan();

    /// <summary>
    /// Whether a member that has stopped answering is declared Down at once if two members find its ports closed. Each member
    /// keeps an idle connection to one other member for that, so a crashed process is known in a fraction of a second. The default is true.
    /// </summary>
    /// <remarks>
    /// A firewall that rejects the packets for a running member can make that member Down too, until it refutes. The option needs TCP, and has no effect with
    /// <see cref="SwimConfig.DownIsFinal"/>, or if <see cref="SwimConfig.MaxLocalHealth"/> or <see cref="SwimConfig.SuspicionConfirmations"/> is 0.
    /// </remarks>
    public bool FastCrashDetection { get; init; } = true;

    /// <summary>
    /// The delay before the member first retries its seeds. Each further delay doubles, up to
    /// <see cref="JoinRetryMax"/>. It must be more than zero and at most that value. The default is 500 ms.
    /// </summary>
    public TimeSpan JoinRetryMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The maximum delay between two attempts to contact the seeds, and so the longest time to find a seed
    /// that starts late: more than zero and at most one day. The default is 4 seconds.
    /// </summary>
    public TimeSpan JoinRetryMax { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// Whether the node leaves the cluster gracefully when it is disposed. The default is true. If false, other members see a crash,
    /// unless the node belongs to a host that is stopped, which always leaves. To crash a test host, call <c>SwimTestCluster.CrashAsync</c>.
    /// </summary>
    public bool LeaveOnDispose { get; init; } = true;

    /// <summary>
    /// The timeout of most single steps of a shutdown, such as the leave: more than zero and at most one day. The default is
    /// 2 seconds. A whole shutdown can take several times as long, because a handover of data continues while it makes progress.
    /// </summary>
    public TimeSpan LeaveTimeout { get; init; } = DefaultLeaveTimeout;

    /// <summary>
    /// The maximum number of received packets that may wait to be processed, from 1 to 1,048,576. The default
    /// is 4,096. When the queue is full, new packets are dropped and counted.
    /// </summary>
    public int ReceiveQueueCapacity { get; init; } = 4096;

    /// <summary>
    /// The maximum number of events that are queued for each reader of <see cref="SwimNode.WatchAsync"/> or
    /// <see cref="SwimNode.SubscribeAsync"/>, from 1 to 1,048,576. The default is 1,024.
    /// </summary>
    /// <remarks>
    /// When the queue is full, a reader of <see cref="SwimNode.WatchAsync"/> gets one resynchronization
    /// instead of all queued events, and a reader of <see cref="SwimNode.SubscribeAsync"/> misses the oldest
    /// events.
    /// </remarks>
    public int EventQueueCapacity { get; init; } = 1024;

    /// <summary>
    /// The path of a file in which the member records every packet, timer and request, for
    /// <c>swim replay</c>. Null, the default, records nothing.
    /// </summary>
    /// <remarks>
    /// An existing recording is renamed. The file is complete even if the process is killed. It grows without
    /// limit unless <see cref="RecordingMaxBytes"/> is set. If it cannot be written, the member logs that
    /// once and continues without it.
    /// </remarks>
    public string? RecordingPath { get; init; }

    /// <summary>
    /// The maximum disk space for recordings, in bytes, at least 65,536. Null, the default, sets no limit.
    /// </summary>
    /// <remarks>
    /// With a limit there are at most two files, each of up to half that size. When the file at
    /// <see cref="RecordingPath"/> is full, <c>.1</c> is appended to its name, replacing an older file. The
    /// new file starts with a checkpoint of the member's state, so that each file can be replayed alone. The
    /// checkpoint takes about 20 bytes per known member and must fit into a quarter of the limit; otherwise
    /// the member logs that once and stops recording. Writing it pauses the protocol once per file, for about
    /// 2 ms with 10,000 members and up to 60 ms with 100,000.
    /// </remarks>
    public long? RecordingMaxBytes { get; init; }

    /// <summary>
    /// Whether a recording includes the contents of custom broadcasts, metadata, states, events and answers.
    /// If false, the default, it includes only their lengths, which is enough for a replay.
    /// </summary>
    public bool RecordBroadcastPayloads { get; init; }

    /// <summary>
    /// Whether the member also uses TCP, on the same port number as UDP. The default is true. TCP carries
    /// direct messages and data that is too large for a datagram, and is a fallback where UDP is blocked.
    /// </summary>
    /// <remarks>
    /// Firewalls must allow TCP on that port too. If this is false, the member opens no TCP socket. It then
    /// works as it does where TCP is blocked: messages and long data travel as datagrams, which are slower.
    /// </remarks>
    public bool Streams { get; init; } = true;

    /// <summary>Whether the member can exchange direct messages. The packets of foca carry none.</summary>
    internal bool HasMessages => WireProtocol?.IsFoca != true;

    /// <summary>
    /// The limits and timeouts of <see cref="SwimNode.Messenger"/>. With <c>AddSwim</c>, set them through
    /// <c>ConfigureMessaging</c> instead.
    /// </summary>
    public MessagingOptions Messaging { get; init; } = new();

    /// <summary>
    /// The seed of the node's random number generator, for reproducible tests. Null, the default, picks a
    /// random one.
    /// </summary>
    public ulong? RandomSeed { get; init; }

    /// <summary>
    /// The clock that drives the node's timers and supplies the generation of its identity. The default is
    /// the system clock.
    /// </summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>
    /// The factory that creates the node's logger, whose category is <c>Swim.Host.SwimNode</c>. By default
    /// nothing is logged.
    /// </summary>
    public ILoggerFactory LoggerFactory { get; init; } = NullLoggerFactory.Instance;

    /// <summary>
    /// The factory that creates the meter <c>Swim</c>. With null, the default, the node uses a meter that the
    /// whole process shares.
    /// </summary>
    public IMeterFactory? MeterFactory { get; init; }

    /// <summary>
    /// The value of the metrics attribute <c>swim.node.name</c>, which distinguishes the nodes of one
    /// process; null omits the attribute. Other members see <see cref="Name"/> and never this value.
    /// </summary>
    public string? NodeName { get; init; }

    /// <summary>
    /// The ids of the production checks, such as <c>no-key</c>, whose findings are deliberate. They do not
    /// prevent startup, cause no warning and no hint, and do not fail <c>swim doctor</c>.
    /// </summary>
    public IReadOnlyList<string> AcknowledgedChecks { get; init; } = [];

    /// <summary>Makes the file of a recording. Tests replace it to let the disk fail.</summary>
    internal Func<string, Stream> CreateRecording { get; init; } = RecordingWriter<NodeIdentity>.CreateFile;

    /// <summary>Whom to ask for SRV records; null for the name servers of the system. Tests have one of their own.</summary>
    internal IPEndPoint? NameServer { get; init; }

    /// <summary>The addresses of the machine, for these seeds; null asks the system. For tests.</summary>
    internal Func<IEnumerable<IPAddress>, IReadOnlyList<OwnAddress>>? ListAddresses { get; init; }

    /// <summary>Whether a test cluster, whose seeds are its running hosts, no longer lists an endpoint; null outside of a test cluster.</summary>
    internal Predicate<IPEndPoint>? IsUnlisted { get; init; }

    internal bool ChoosesAddress => AdvertiseEndPoint is null && IsAny(BindEndPoint.Address);

    /// <summary>The log of a running node, in place of one from the factory.</summary>
    internal ILogger? Logger { get; init; }

    internal static TimeSpan DefaultLeaveTimeout => TimeSpan.FromSeconds(2);

    internal SwimEncryption? WantedEncryption { get; init; }

    /// <summary>Whether the user gave no port, so that the node takes a free one if that of <see cref="BindEndPoint"/> is taken.</summary>
    internal bool IsPortOptional { get; init; }

    /// <summary>Whether <see cref="MembersPath"/> is the default of a service, which the user has not chosen.</summary>
    internal bool HasDefaultMembersPath { get; init; }

    /// <summary>Whether this is a service in Development that has the default address on loopback.</summary>
    internal bool HasDevelopmentBind { get; init; }

    /// <summary>Whether the program has seeds in a database, which this member does not use because it <see cref="HasDevelopmentBind"/>.</summary>
    internal bool IgnoresDatabaseSeeds { get; init; }

    /// <summary>R22.5: whether the member is meant to run by itself, because it is in Development and has neither an address nor seeds.</summary>
    internal bool IsStandalone => HasDevelopmentBind && Seeds.Count + SeedProviders.Count == 0;

    /// <summary>Whether other machines may reach the member, directly or through the address that it advertises.</summary>
    internal bool IsReachable =>
        !IPAddress.IsLoopback(BindEndPoint.Address)
        || (AdvertiseEndPoint is { } advertised && !IPAddress.IsLoopback(advertised.Address));

    internal bool HasKeys => Keys.Count > 0 || KeyProvider is not null;

    /// <summary>Whether only a process with a key of the cluster can talk to this member.</summary>
    internal bool RequiresKey => HasKeys && Encryption == SwimEncryption.Required;

    // Not RandomNumberGenerator, which loads the cryptography of the system. The system seeds this one, too.
    internal ulong ChooseRandomSeed() =>
        RandomSeed ?? (ulong)new Random().NextInt64(long.MinValue, long.MaxValue);

    internal static bool IsAny(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    internal static bool IsIPv4(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetwork || address.IsIPv4MappedToIPv6;

    internal bool Acknowledges(ProductionCheck check) =>
        AcknowledgedChecks.Contains(check.Id, StringComparer.OrdinalIgnoreCase);

    internal ILogger CreateLogger() => Logger ?? LoggerFactory.CreateLogger(MemberLogs.Category);
}
