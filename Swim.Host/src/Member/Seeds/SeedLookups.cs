using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Asks a provider for its seeds.</summary>
internal sealed record ReadSeeds(ISeedProvider Provider) : Errand<ProvidedSeeds>;

/// <summary>The seeds of a provider, or null if its earlier ones stand; and what is wrong in its file.</summary>
internal sealed record ProvidedSeeds(IReadOnlyList<SeedAddress>? Seeds, string? Fault);

/// <summary>Asks the name servers for the endpoints of a seed.</summary>
/// <param name="Family">The family of the member's own address.</param>
internal sealed record LookUp(SeedAddress Seed, AddressFamily Family) : Errand<ResolvedSeed>;

/// <summary>The endpoints of a seed, and the names that have given none: the seed itself, or targets of its SRV records.</summary>
internal sealed record ResolvedSeed(
    IReadOnlyList<IPEndPoint> EndPoints,
    IReadOnlyList<UnresolvedName> Unresolved
)
{
    /// <summary>Returns the result for a name whose lookup has succeeded.</summary>
    public static ResolvedSeed Of(SeedAddress seed, IReadOnlyList<IPEndPoint> endPoints) =>
        new(
            endPoints,
            endPoints is [] ? [new UnresolvedName(seed, IsMissing: true, "it has no address")] : []
        );

    /// <summary>Returns the result of a lookup that has ended with an exception.</summary>
    public static ResolvedSeed Failed(SeedAddress seed, Exception fault)
    {
        var isMissing =
            fault is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData };
        return new([], [new UnresolvedName(seed, isMissing, fault.Message)]);
    }
}

/// <summary>R17.12: a name without addresses, which counts as one seed.</summary>
/// <param name="IsMissing">Whether a name server has said that the name has no addresses. Otherwise the lookup has failed.</param>
internal sealed record UnresolvedName(SeedAddress Name, bool IsMissing, string Reason);

/// <summary>Looks up the endpoints of all seeds for the <see cref="SeedStates"/>. A provider or a name server that answers late, or never, holds up no other seed.</summary>
/// <param name="given">The seeds that no provider is asked for.</param>
internal sealed class SeedLookups(HostedMember member, SeedAddress[] given)
{
    // A node of Docker Swarm lists under such a name only the tasks that it can reach.
    private const string LocalViewPrefix = "tasks.";

    private readonly Dictionary<ISeedProvider, ProvidedSeeds> _provided = new(
        ReferenceEqualityComparer.Instance
    );
    private readonly HashSet<ISeedProvider> _reading = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<ISeedProvider> _failed = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<SeedAddress, NameHistory> _names = [];
    private readonly HashSet<SeedAddress> _pending = [];

    // The providers whose last answer was a failure.
    private readonly HashSet<ISeedProvider> _outdated = new(ReferenceEqualityComparer.Instance);
    private int _changes;

    public SeedListing Listing { get; } = new(member);

    public bool IsWaiting => _pending.Count + _reading.Count > 0;

    /// <summary>Is called after each answer, with whether the answer has brought something new.</summary>
    public Action<bool>? Answered { get; set; }

    /// <summary>Whether all names and providers have answered once.</summary>
    public bool HaveEndedOnce
    {
        get => field || !IsWaiting;
        private set;
    }

    public bool HasAny => All.Any();

    /// <summary>The endpoints of the latest lookups, each once. A name that stands for all members stands for this member too, so that endpoint is left out.</summary>
    public NodeIdentity[] Addresses =>
        [
            .. All.SelectMany(EndPointsOf)
                .Distinct()
                .Select(NodeIdentity.Unknown)
                .Where(seed => !seed.HasSameAddress(member.Instance.Identity)),
        ];

    /// <summary>The addresses of the members file that the options do not name.</summary>
    public IEnumerable<NodeIdentity> Remembered => All.Except(Configured).SelectMany(InstancesOf);

    public IEnumerable<UnresolvedName> UnresolvedNames =>
        All.SelectMany(seed => _names.GetValueOrDefault(seed)?.Latest.Unresolved ?? [])
            .DistinctBy(one => one.Name);

    public string[] Unresolved => [.. UnresolvedNames.Select(one => $"{one.Name}")];

    /// <summary>R17.12: whether the latest answer for a name has added an address, so that the next answer may add more.</summary>
    public bool IsGrowing => _names.Values.Any(name => name.IsGrowing);

    /// <summary>
    /// R17.12: the instances of the name that sorts first; none if that name has not resolved. Every member gets the same name from the same list, whatever its
    /// name server says. The name <c>localhost</c> is left out, because it stands for each member itself.
    /// </summary>
    public NodeIdentity[] FirstSeed =>
        Configured
            .Where(seed =>
                seed.Literal is null && !seed.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            )
            .MinBy(seed => $"{seed}", StringComparer.OrdinalIgnoreCase)
            is { } first
        && _names.GetValueOrDefault(first)?.Latest.Unresolved is []
            ? [.. InstancesOf(first)]
            : [];

    /// <summary>Whether the seeds can change, because they include a name or a provider.</summary>
    public bool CanChange =>
        member.Options.SeedProviders.Count > 0 || given.Any(seed => seed.Literal is null);

    /// <summary>Whether the options name anything but this member's own address.</summary>
    public bool HasConfiguredOthers =>
        member.Options.SeedProviders.Count > 0 || given.Any(member.Options.Seeds.Contains);

    /// <summary>The providers that have failed before they gave any seeds. A cluster may run at the seeds that they would give.</summary>
    public string[] FailedProviders => [.. _failed.Select(NameOf)];

    public bool HasTable => member.Options.SeedProviders.Any(provider => provider is ISeedTable);

    /// <summary>Whether a table of seeds is among the <see cref="FailedProviders"/>.</summary>
    public bool HasFailedTable => _failed.Any(provider => provider is ISeedTable);

    /// <summary>Whether all configured seeds come from a table.</summary>
    public bool HasOnlyTables =>
        member.Options is { Seeds.Count: 0, SeedProviders: { Count: > 0 } providers }
        && providers.All(provider => provider is ISeedTable);

    /// <summary>Whether a name or a provider has failed, so that there may be further seeds.</summary>
    public bool HasFailed => _failed.Count > 0 || UnresolvedNames.Any();

    /// <summary>Whether this member's own address is among the seeds.</summary>
    public bool NamesSelf =>
        All.Union(member.Options.Seeds).SelectMany(EndPointsOf).Contains(member.Instance.Identity.EndPoint);

    /// <summary>
    /// Whether every provider and every name has given endpoints. A name without records does not show that no instance runs, because
    /// Kubernetes lists a pod only once it is ready.
    /// </summary>
    public bool AreAllKnown =>
        member.Options.SeedProviders.All(provider =>
            _provided.GetValueOrDefault(provider) is { Seeds.Count: > 0, Fault: null }
        ) && HaveAllNamesResolved;

    private bool HaveAllNamesResolved =>
        All.All(seed => EndPointsOf(seed).Count > 0) && !UnresolvedNames.Any();

    private bool IsAdmitted => member.Life.Now.Admission == Admission.Admitted;

    /// <summary>An admitted member drops the seeds of its members file, because it must notice when its configured seeds are gone (R12.3).</summary>
    private IEnumerable<SeedAddress> All =>
        IsAdmitted && HasConfiguredOthers
            ? Configured
            : given
                .Where(seed => !IsRemovedSinceRemembered(seed))
                .Union(_provided.Values.SelectMany(last => last.Seeds!));

    private IEnumerable<SeedAddress> Configured =>
        given.Where(member.Options.Seeds.Contains).Union(_provided.Values.SelectMany(last => last.Seeds!));

    /// <summary>Whether the member's socket can send to the family of an address.</summary>
    public bool CanSendTo(IPEndPoint seed) =>
        member.Options.BindEndPoint.Address is var own
        && (own.AddressFamily == seed.AddressFamily || own.Equals(IPAddress.IPv6Any));

    /// <summary>Returns one address for each other instance. A name with addresses of both families counts only with those of this member's family.</summary>
    /// <param name="withRemembered">Whether to include the addresses of the members file.</param>
    public NodeIdentity[] Instances(bool withRemembered) =>
        [
            .. (withRemembered ? All : Configured)
                .SelectMany(InstancesOf)
                .Distinct()
                .Where(seed => !seed.HasSameAddress(member.Identity)),
        ];

    /// <summary>R17.12: whether a name server will have denied a name for long enough at that time. A target of an SRV record never counts as missing.</summary>
    public bool IsMissingAt(UnresolvedName name, long time) =>
        name.IsMissing && _names.GetValueOrDefault(name.Name)?.IsMissingAt(time) == true;

    /// <summary>What a provider is reading now may be out of date.</summary>
    public void ProviderChanged() => _changes++;

    public void Refresh()
    {
        _names.Keys.Except(All).ToList().ForEach(gone => _names.Remove(gone));
        Array.ForEach(given, Resolve);
        member.Options.SeedProviders.ToList().ForEach(Read);
    }

    /// <summary>Looks up one seed. The result for an IP address comes at once.</summary>
    public void LookUp(SeedAddress seed, Action<ResolvedSeed> ended)
    {
        if (seed.Literal is { } literal)
        {
            ended(ResolvedSeed.Of(seed, [literal]));
            return;
        }

        member.Begin(new LookUp(seed, member.Identity.EndPoint.AddressFamily), (found, fault) =>
        {
            found ??= ResolvedSeed.Failed(seed, fault!);

            // If a name has addresses of both families, those that the member cannot ask are only further names of the same instances.
            var usable = found.EndPoints.Where(CanSendTo).ToList();
            ended(usable is [] ? found : found with { EndPoints = usable });
        });
    }

    /// <summary>R22.17: only a complete answer that lacks an instance says anything about a running cluster. Null stands for all seeds.</summary>
    private bool IsFresh(SeedAddress? seed) =>
        _outdated.Count == 0
        && (
            seed is null
                ? _names.Keys.All(IsFresh)
                : !_names.TryGetValue(seed, out var name)
                    || (name.Latest.Unresolved is [] && !IsLocalView(seed))
        );

    private static string NameOf(ISeedProvider provider) =>
        (provider as ISeedTable)?.Description ?? provider.GetType().Name;

    private static bool IsLocalView(SeedAddress name) =>
        name.Host.StartsWith(LocalViewPrefix, StringComparison.OrdinalIgnoreCase);

    /// <summary>R23.2: a seed from the members file is dropped with its member. One that the options name is still asked.</summary>
    private bool IsRemovedSinceRemembered(SeedAddress seed) =>
        seed.Literal is { } address
        && !member.Options.Seeds.Contains(seed)
        && MemberRemovals.IsRemovedAt(member.Snapshot, NodeIdentity.Unknown(address));

    /// <summary>R17.12: until the member is admitted, a name stands for all addresses that it has listed lately.</summary>
    private IReadOnlyCollection<IPEndPoint> EndPointsOf(SeedAddress seed) =>
        !IsAdmitted && _names.GetValueOrDefault(seed) is { } name ? name.Recent : LatestOf(seed);

    private IReadOnlyList<IPEndPoint> LatestOf(SeedAddress seed) =>
        seed.Literal is { } literal ? [literal] : _names.GetValueOrDefault(seed)?.Latest.EndPoints ?? [];

    private List<NodeIdentity> InstancesOf(SeedAddress seed)
    {
        var found = EndPointsOf(seed).Select(NodeIdentity.Unknown).ToList();
        return found.FindAll(one => one.IsIPv4 == member.Identity.IsIPv4) is [_, ..] own ? own : found;
    }

    private NameHistory HistoryOf(SeedAddress name) =>
        _names.GetValueOrDefault(name) ?? (_names[name] = new());

    private void Read(ISeedProvider provider)
    {
        var changes = _changes;

        if (_reading.Add(provider))
        {
            member.Begin(new ReadSeeds(provider), Ended);
        }

        void Ended(ProvidedSeeds? read, Exception? fault)
        {
            _reading.Remove(provider);
            var before = _provided.GetValueOrDefault(provider)?.Seeds ?? [];
            var seeds = (read?.Seeds ?? before).OfType<SeedAddress>().Distinct().ToList();
            _provided[provider] = new ProvidedSeeds(seeds, read?.Fault);
            member.Notice(
                new Finding.Problem(SwimHintKind.BadSeeds, "", _provided.Values.Max(last => last.Fault))
            );
            seeds.ForEach(Resolve);

            var hasFailed = fault is not null || read?.Fault is not null;
            _ = hasFailed ? _outdated.Add(provider) : _outdated.Remove(provider);

            if (hasFailed && seeds.Count == 0)
            {
                _failed.Add(provider);
            }
            else
            {
                _failed.Remove(provider);
            }

            if (fault is not null && provider is ISeedTable { AwaitsRenewals: true })
            {
                Log.AwaitsRenewals(member.Repeats, fault.Message);
            }
            else if (fault is not null)
            {
                Log.SeedsUnavailable(member.Repeats, fault, NameOf(provider));
            }

            if (changes != _changes)
            {
                Read(provider);
            }

            OnAnswer(seeds.Except(before).Any());
        }
    }

    private void Resolve(SeedAddress seed)
    {
        if (_pending.Contains(seed))
        {
            HistoryOf(seed).NoteOverdue(seed);
        }
        else if (seed.Literal is null)
        {
            _pending.Add(seed);
            LookUp(seed, Ended);
        }

        void Ended(ResolvedSeed found)
        {
            _pending.Remove(seed);
            var before = EndPointsOf(seed).ToList();
            HistoryOf(seed).Note(found, member.Clock.Now);

            foreach (var (name, isMissing, reason) in found.Unresolved)
            {
                // A platform creates the names of new instances only while those start.
                if (isMissing && member.Clock.Now < Permit.NormalWait.Ticks)
                {
                    Log.SeedMissingYet(member.Repeats, name, reason);
                }
                else
                {
                    Log.SeedUnresolved(member.Repeats, name, reason);
                }
            }

            OnAnswer(EndPointsOf(seed).Except(before).Any());
        }
    }

    private void OnAnswer(bool isNew)
    {
        HaveEndedOnce |= !IsWaiting;

        if (!IsWaiting)
        {
            var listed =
                from seed in Configured
                from endPoint in LatestOf(seed)
                select (Address: NodeIdentity.Unknown(endPoint), Seed: seed);
            Listing.Note(listed.DistinctBy(one => one.Address).ToDictionary(), IsFresh);
        }

        Answered?.Invoke(isNew);
    }
}
