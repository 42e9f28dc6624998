using System.Net;
using Swim.Recording;

namespace Swim.Host;

/// <summary>Makes the instance of a member, with the handler of custom broadcasts if it has one.</summary>
internal delegate SwimInstance<NodeIdentity> InstanceMaker(
    NodeIdentity identity,
    WireProtocol<NodeIdentity> protocol,
    ulong randomSeed
);

/// <summary>What a member finds on its machine when it starts, and whom it tells what happens.</summary>
internal sealed record Surroundings(
    IMemberEffects Effects,
    MemberClock Clock,
    NodeTelemetry Telemetry,
    IPEndPoint Local,
    IPEndPoint Advertised,
    IReadOnlyList<SwimKey> Keys,
    bool CanSaveKeys,
    MembersFile? Remembered,
    Func<RecordingOptions, RecordingWriter<NodeIdentity>> OpenRecording,
    Feature Watcher,
    Action<ClusterEvent> Published,
    Action<Action<Messenger>> PostToMessenger,
    CheckBoard Checks,
    TimeProvider StopClock
);

/// <summary>A <see cref="HostedMember"/> with the features that its options ask for. Nodes and simulations both start it here.</summary>
internal sealed class AssembledMember
{
    // A node that does not sign reads signatures all the same.
    private static readonly WireProtocol<NodeIdentity> OwnProtocol = WireProtocol.Swim(SigningCodec.Unsigned);

    public AssembledMember(SwimNodeOptions options, Surroundings world, InstanceMaker create)
    {
        var identity = FirstIdentity(world.Advertised, world);
        var former = FormerRunOf(options, world, identity);
        world = former is null && options.HasDefaultMembersPath ? world with { Remembered = null } : world;
        var seeds = SeedsOf(options, world, identity);
        Member = Create(options, world, create, identity, seeds, out var signatures);
        Member.Seeds.Former = former;
        var dialer = new SeedDialer(Member);
        var wire = signatures is null ? options.WireProtocol?.Name ?? "" : IncarnationSignatures.RecordedName;
        Joiner = Member.Seeds.HasSources ? new Joiner(Member, dialer) : null;
        SeedReach = new SeedReach(Member, world.Local);
        (Keys, Asking, Diagnosis) = (new(Member), new(Member), new(Member, SeedReach));
        Contact = new OwnContact(Member) { NextReader = Diagnosis.Evidence };
        Member.Instance.Explain(Contact);
        Member.Guard.KeysOfAbsent = Keys.Rotation.KeysOfAbsent;
        Lifetimes = new StateLifetimes(Member);
        Handovers = new(Member, world.StopClock, Lifetimes);
        (MessengerFeed, ExtensionFeed) = (new(Member, world.PostToMessenger), new(world.PostToMessenger));
        Member.Judge.Judged = (closure, fate) =>
            world.PostToMessenger(messenger => messenger.Closures.Examined(closure, fate));
        var checkup = new Checkup(Member, Diagnosis.Hints, world.Checks.ReadAdvice);
        Member.Start([
            Contact,
            SeedReach,
            Diagnosis,
            Diagnosis.Hints,
            Keys,
            signatures,
            options.ChoosesAddress ? new AddressFollower(Member, world.Local) { DueAt = 0 } : null,
            new ClockFollower(Member),
            new Displacements(Member),
            .. Handovers.Features,
            new Arrival(Member),
            Joiner,
            dialer,
            Admitter = new(Member, SeedReach, Contact),
            options.HasKeys ? null : new MergeWarning(Member),
            new ReverseJoin(Member),
            JoinRequests = new(Member, dialer),
            Removed = new(Member),
            Member.Networks.IsLimited ? new OutsiderHint(Member, Diagnosis.Hints) : null,
            options.Name is { } name ? new Namesakes(Member, name) : null,
            Asking,
            .. StateFeatures(Lifetimes),
            new QueryAnswering(Member, checkup.Answer),
            checkup,
            TcpHints = new(Member, Diagnosis.Hints),
            new ClusterEvents(Member, world.Published + ExtensionFeed.Published),
            options.MembersPath is { } path
                ? new RememberedMembers(Member, path, world.Remembered) { DueAt = 0 }
                : null,
            options.RecordingPath is null ? null : new NodeRecorder(Member, wire, world.OpenRecording),
            Calls = new(Member, () => Permit),
            MessengerFeed,
            new PathFeed(world.PostToMessenger),
            ExtensionFeed,
            world.Watcher,
        ]);
        var form = Member.Guard.Credentials.Sending is null ? "plain" : "encrypted";
        Log.Started(Member.Logger, identity, options.ClusterName, world.Local, form);
        Diagnosis.Joining.Begin();
    }

    public HostedMember Member { get; }
    public ClusterKeys Keys { get; }
    public QueryAsking Asking { get; }
    public StateLifetimes Lifetimes { get; }
    public OwnContact Contact { get; }
    public SeedReach SeedReach { get; }
    public Diagnosis Diagnosis { get; }
    public TcpHints TcpHints { get; }

    public MessengerFeed MessengerFeed { get; }
    public Admitter Admitter { get; }
    public CallGate Calls { get; }
    public ExtensionFeed ExtensionFeed { get; }
    public Handovers Handovers { get; }
    public JoinRequests JoinRequests { get; }
    public RemovedMembers Removed { get; }

    /// <summary>Null without seeds and providers.</summary>
    public Joiner? Joiner { get; }

    /// <summary>Any thread may read it.</summary>
    public Permit Permit => Admitter.PermitOf(Member.Life.Now);

    /// <summary>R17.12: the members file tells of a former run only if the member still has its address, its cluster name and one of its keys.</summary>
    private static FormerRun? FormerRunOf(SwimNodeOptions options, Surroundings world, NodeIdentity identity)
    {
        var setups = MembersFile.SetupsOf(
            identity.EndPoint,
            [options.ClusterName, .. options.AcceptedClusterNames],
            world.Keys
        );
        return world.Remembered is { } file && file.Setups.Intersect(setups).Any() ? new(file.Leavers) : null;
    }

    /// <summary>Returns the configured and the remembered seeds. All members can have the same list, because each leaves out itself.</summary>
    private static SeedAddress[] SeedsOf(
        SwimNodeOptions options,
        Surroundings world,
        NodeIdentity identity
    ) =>
        [
            .. options
                .Seeds.Where(seed =>
                    !world.Local.Equals(seed.Literal) && !identity.EndPoint.Equals(seed.Literal)
                )
                .Union(world.Remembered?.Members.Select(at => SeedAddress.Parse($"{at}")) ?? []),
        ];

    private static HostedMember Create(
        SwimNodeOptions options,
        Surroundings world,
        InstanceMaker create,
        NodeIdentity identity,
        SeedAddress[] seeds,
        out IncarnationSignatures? signatures
    )
    {
        var protocol = options.WireProtocol ?? OwnProtocol;
        options = options with
        {
            Config = protocol.Adapt(options.Config),
            Streams = options.Streams && !protocol.IsFoca,
            RandomSeed = options.ChooseRandomSeed(),
        };
        signatures =
            options.Signing == SwimSigning.None
                ? null
                : new IncarnationSignatures(options.Signing, identity, world.Clock, () =>
                    world.Telemetry.Refused(SwimError.Forged)
                );
        var codec = new PlausibleIdentityCodec(
            world.Clock,
            signatures is null ? protocol.Codec : new SigningCodec(signatures)
        );

        // The codec is needed before the member exists, and reads no event until then.
        HostedMember? member = null;
        var host = new HostView(
            codec.IsPlausible,
            Uptime: () => world.Clock.Now / TimeSpan.TicksPerMillisecond,
            ReadySince: () => member!.ReadySince / TimeSpan.TicksPerMillisecond
        );
        var instance = create(identity, protocol.With(codec, host), options.ChooseRandomSeed());
        signatures?.Self = () => (instance.Identity, instance.Incarnation);
        member = new HostedMember(
            options,
            world.Keys,
            instance,
            world.Clock,
            world.Telemetry,
            world.Effects,
            seeds
        );
        member.Metadata.PublicKey = signatures?.PublicKey ?? default;
        member.Metadata.Traits = new(LosesKeys: world.Keys.Count > 0 && !world.CanSaveKeys);
        return member;
    }

    private Feature[] StateFeatures(StateLifetimes lifetimes)
    {
        var removed = new RemovedStates(Member, lifetimes);
        return
        [
            lifetimes,
            removed,
            new StateSweeper(Member, removed, Asking),
            new StateRoomHint(Member, Diagnosis.Hints),
            new VersionAheadHint(Member, Diagnosis.Hints),
            new GossipWarnings(Member),
        ];
    }

    private static NodeIdentity FirstIdentity(IPEndPoint advertised, Surroundings world)
    {
        var endPoint = advertised.Port == 0 ? new(advertised.Address, world.Local.Port) : advertised;
        var identity = NodeIdentity.Create(endPoint, world.Clock);
        return world.Remembered?.Supersede(identity) ?? identity;
    }
}
