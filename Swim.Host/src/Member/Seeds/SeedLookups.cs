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
    private readonly Dictionary<ISeedProvider, ProvidedSeeds> _provided = new(
        ReferenceEqualityComparer.Instance
    );
    private readonly HashSet<ISeedProvider> _reading = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<ISeedProvider> _failed = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<SeedAddress, ResolvedSeed> _names = [];
    private readonly HashSet<Errand> _pending = [];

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

    public IEnumerable<UnresolvedName> UnresolvedNames =>
        All.SelectMany(seed => _names.GetValueOrDefault(seed)?.Unresolved ?? []).DistinctBy(one => one.Name);

    public string[] Unresolved => [.. UnresolvedNames.Select(one => $"{one.Name}")];

    /// <summary>Whether the seeds can change, because they include a name or a provider.</summary>
    public bool CanChange =>
        member.Options.SeedProviders.Count > 0 || given.Any(seed => seed.Literal is null);

    /// <summary>Whether the options name anything but this member's own address.</summary>
    public bool HasConfiguredOthers =>
        member.Options.SeedProviders.Count > 0 || given.Any(member.Options.Seeds.Contains);

    /// <summary>The providers that have failed before they gave any seeds. A cluster may run at the seeds that they would give.</summary>
    public string[] FailedProviders => [.. _failed.Select(provider => provider.GetType().Name)];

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
        )
        && All.All(seed => EndPointsOf(seed).Count > 0)
        && !UnresolvedNames.Any();

    private IEnumerable<SeedAddress> All =>
        given
            .Where(seed => !IsRemovedSinceRemembered(seed))
            .Union(_provided.Values.SelectMany(last => last.Seeds!));

    private IEnumerable<SeedAddress> Configured =>
        given.Where(member.Options.Seeds.Contains).Union(_provided.Values.SelectMany(last => last.Seeds!));

    private bool IsOwnNameResolved =>
        _names.Values.Any(found => found.EndPoints.Contains(member.Instance.Identity.EndPoint));

    /// <summary>Whether the member's socket can send to the family of an address.</summary>
    public bool CanSendTo(IPEndPoint seed) =>
        member.Options.BindEndPoint.Address is var own
        && (own.AddressFamily == seed.AddressFamily || own.Equals(IPAddress.IPv6Any));

    /// <summary>Returns one address for each other instance. A name with addresses of both families counts only with those of this member's family.</summary>
    /// <param name="withRemembered">Whether to include the addresses of the members file.</param>
    public NodeIdentity[] Instances(bool withRemembered)
    {
        var self = member.Instance.Identity;
        return
        [
            .. (withRemembered ? All : Configured)
                .Select(seed => EndPointsOf(seed).Select(NodeIdentity.Unknown).ToList())
                .SelectMany(found =>
                    found.FindAll(one => one.IsIPv4 == self.IsIPv4) is [_, ..] own ? own : found
                )
                .Distinct()
                .Where(seed => !seed.HasSameAddress(self)),
        ];
    }

    /// <summary>
    /// Whether a name server has shown that no instance has this name. The member's own name must be among the seeds and resolve, which rules out a wrong
    /// domain or name server.
    /// </summary>
    public bool IsVacant(UnresolvedName name) => name.IsMissing && IsOwnNameResolved;

    /// <summary>What a provider is reading now may be out of date.</summary>
    public void ProviderChanged() => _changes++;

    public void Refresh()
    {
        _names.Keys.Except(All).ToList().ForEach(gone => _names.Remove(gone));
        Array.ForEach(given, Resolve);
        member.Options.SeedProviders.ToList().ForEach(Read);
    }

    /// <summary>R23.2: a seed from the members file is dropped with its member. One that the options name is still asked.</summary>
    private bool IsRemovedSinceRemembered(SeedAddress seed) =>
        seed.Literal is { } address
        && !member.Options.Seeds.Contains(seed)
        && MemberRemovals.IsRemovedAt(member.Snapshot, NodeIdentity.Unknown(address));

    private IReadOnlyList<IPEndPoint> EndPointsOf(SeedAddress seed) =>
        seed.Literal is { } literal ? [literal] : _names.GetValueOrDefault(seed)?.EndPoints ?? [];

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

            if (fault is not null)
            {
                Log.SeedsUnavailable(member.Repeats, fault, provider.GetType().Name);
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
        var errand = new LookUp(seed, member.Identity.EndPoint.AddressFamily);

        if (_pending.Contains(errand))
        {
            // No answer since the last round is as bad as a refusal.
            var last = _names.GetValueOrDefault(seed) ?? ResolvedSeed.Failed(seed, new TimeoutException());
            _names[seed] = last with
            {
                Unresolved = [.. last.Unresolved.Select(one => one with { IsMissing = false })],
            };
        }
        else if (seed.Literal is null)
        {
            _pending.Add(errand);
            member.Begin(errand, Ended);
        }

        void Ended(ResolvedSeed? found, Exception? fault)
        {
            _pending.Remove(errand);
            var before = EndPointsOf(seed);
            found ??= ResolvedSeed.Failed(seed, fault!);

            // If a name has addresses of both families, those that the member cannot ask are only further names of the same instances.
            _names[seed] = found.EndPoints.Any(CanSendTo)
                ? found with
                {
                    EndPoints = [.. found.EndPoints.Where(CanSendTo)],
                }
                : found;

            foreach (var (name, _, reason) in found.Unresolved)
            {
                Log.SeedUnresolved(member.Repeats, name, reason);
            }

            OnAnswer(EndPointsOf(seed).Except(before).Any());
        }
    }

    private void OnAnswer(bool isNew)
    {
        HaveEndedOnce |= !IsWaiting;

        if (!IsWaiting)
        {
            var listed = Configured.SelectMany(EndPointsOf).Select(NodeIdentity.Unknown).ToHashSet();
            var isFresh = _outdated.Count == 0 && UnresolvedNames.All(IsVacant);
            Listing.Note(listed, isFresh);
        }

        Answered?.Invoke(isNew);
    }
}
