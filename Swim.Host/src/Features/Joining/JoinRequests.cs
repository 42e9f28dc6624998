namespace Swim.Host;

/// <summary>
/// Joins through seeds that an operator names while the member runs. They are looked up and asked like the configured seeds, until they answer or the
/// request times out. They never count for admission.
/// </summary>
internal sealed class JoinRequests(HostedMember member, SeedDialer dialer) : Feature
{
    public const int MaxSeeds = 64;

    private const int MaxRequests = 16;
    private const int MaxAddressesOfSeed = 16;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(500);

    private readonly List<Request> _requests = [];
    private long _askAt;

    /// <exception cref="InvalidOperationException">The member has left, or too many requests are under way.</exception>
    public void Begin(
        IReadOnlyList<SeedAddress> seeds,
        TimeSpan timeout,
        Action<IReadOnlyList<JoinResult>> ended
    )
    {
        if (member.IsDefunct)
        {
            throw new InvalidOperationException(
                "This member takes no part in a cluster any more. Restart it, or call RejoinAsync."
            );
        }

        if (_requests.Count >= MaxRequests)
        {
            throw new InvalidOperationException(
                $"{MaxRequests} requests to join are under way. Try again when they have ended."
            );
        }

        var request = new Request(seeds, member.Clock.Now, member.Clock.After(timeout), ended);
        _requests.Add(request);
        DueAt = 0;

        foreach (var seed in seeds)
        {
            member.Seeds.Lookups.LookUp(seed, found => (request.Found[seed], _askAt, DueAt) = (found, 0, 0));
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot) =>
        ReviewIf(occurred.Kind == SwimEventKind.MemberUp);

    public override void Arrived(NodeIdentity source, SwimError refusal) =>
        ReviewIf(refusal != SwimError.None);

    public override void Noticed(Finding finding) => ReviewIf(finding is Finding.Notice);

    public override void Tick()
    {
        _requests.FindAll(IsOver).ForEach(End);

        if (_requests.Count > 0 && member.Clock.Now >= _askAt)
        {
            _askAt = member.Clock.After(RetryPeriod);
            dialer.Ask([.. _requests.SelectMany(OpenSeedsOf).SelectMany(AddressesOf).Distinct()]);
        }

        DueAt = _requests.Count == 0 ? DueAt : Math.Min(_askAt, _requests.Min(request => request.EndsAt));
    }

    public override void Stop() => _requests.ToList().ForEach(End);

    private void ReviewIf(bool hasNews) => DueAt = hasNews && _requests.Count > 0 ? 0 : DueAt;

    private bool IsOver(Request request) =>
        !OpenSeedsOf(request).Any() || member.Clock.Now >= request.EndsAt || member.IsDefunct;

    /// <summary>Returns the lookup of each seed that may still answer; null for a seed whose lookup has not ended.</summary>
    private IEnumerable<ResolvedSeed?> OpenSeedsOf(Request request) =>
        from seed in request.Seeds
        let found = request.Found.GetValueOrDefault(seed)
        where MembersAt(found) is [] && FailureOf(seed, request) is null
        select found;

    private List<NodeIdentity> OthersOf(ResolvedSeed? found) =>
        [
            .. (found?.EndPoints ?? [])
                .Select(NodeIdentity.Unknown)
                .Where(one => !one.HasSameAddress(member.Identity)),
        ];

    private List<NodeIdentity> AddressesOf(ResolvedSeed? found) =>
        [.. OthersOf(found).Where(member.Networks.Allows).Take(MaxAddressesOfSeed)];

    private List<NodeIdentity> MembersAt(ResolvedSeed? found) =>
        [
            .. AddressesOf(found)
                .Select(member.Seeds.MemberAt)
                .Where(record => record?.IsActive == true)
                .Select(record => record!.Value.Identity)
                .Distinct(),
        ];

    /// <summary>Returns why a seed is not asked any more. Only a seed with a single address fails at a refusal, because another address may still answer.</summary>
    private string? FailureOf(SeedAddress seed, Request request) =>
        request.Found.GetValueOrDefault(seed) switch
        {
            null => null,
            { Unresolved: [var first, ..] } found when OthersOf(found) is [] =>
                $"{first.Name} cannot be resolved. {first.Reason}",
            var found when OthersOf(found) is [] => $"{seed} is this member itself.",
            var found => AddressesOf(found) switch
            {
                [] => $"{seed} is outside AllowedNetworks ({member.Networks}).",
                [var only] => RefusalAt(only, request),
                _ => null,
            },
        };

    private string? RefusalAt(NodeIdentity address, Request request) =>
        member.Seeds.EntryOf(address)?.Refusal is not var (reason, at) || at < request.BeganAt ? null
        : reason == SwimError.ForeignCluster
            ? $"{address.EndPoint} belongs to a cluster with another name (ClusterName)."
        : $"{address.EndPoint} refuses this member, because the two do not have the same keys.";

    private string? ReferralAt(NodeIdentity address, SeedAddress seed) =>
        member.Seeds.EntryOf(address)?.Reached is not { } reached ? null
        : reached.HasSameAddress(member.Identity) ? $"{seed} leads to this member itself."
        : $"{seed} answers, but cannot be reached at {reached.EndPoint}, which it advertises.";

    private void End(Request request)
    {
        _requests.Remove(request);
        request.Ended([.. request.Seeds.Select(seed => ResultOf(seed, request))]);
    }

    private JoinResult ResultOf(SeedAddress seed, Request request)
    {
        var found = request.Found.GetValueOrDefault(seed);
        var members = MembersAt(found);
        var silence = found is null
            ? $"{seed} was not resolved in time."
            : $"{seed} does not answer. Check that a member listens at that address, and that it can reach this one at {member.Identity.EndPoint}.";
        var answer = AddressesOf(found)
            .Select(address => RefusalAt(address, request) ?? ReferralAt(address, seed))
            .FirstOrDefault(text => text is not null);
        return new(seed, members, members is [] ? FailureOf(seed, request) ?? answer ?? silence : null);
    }

    private sealed record Request(
        IReadOnlyList<SeedAddress> Seeds,
        long BeganAt,
        long EndsAt,
        Action<IReadOnlyList<JoinResult>> Ended
    )
    {
        public Dictionary<SeedAddress, ResolvedSeed> Found { get; } = [];
    }
}
