namespace Swim.Host;

/// <summary>
/// Joins through seeds that an operator names while the member runs. Each seed is asked until it answers or the request times out, and is then forgotten.
/// </summary>
internal sealed class JoinRequests(HostedMember member) : Feature
{
    public const int MaxSeeds = 64;

    private const int MaxRequests = 16;
    private const int MaxAddressesOfSeed = 16;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(500);

    private readonly List<Request> _requests = [];

    private IEnumerable<Attempt> Attempts => _requests.SelectMany(request => request.Attempts);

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

        var request = new Request(
            [.. seeds.Select(seed => new Attempt(seed))],
            member.Clock.After(timeout),
            ended
        );
        _requests.Add(request);
        request.Attempts.ForEach(Resolve);
        DueAt = 0;
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_requests.Count > 0 && occurred.Kind == SwimEventKind.MemberUp)
        {
            DueAt = 0;
        }
    }

    public override void Arrived(NodeIdentity source, SwimError refusal)
    {
        if (refusal == SwimError.ForeignCluster)
        {
            NoteRefusal(source, "belongs to a cluster with another name (ClusterName)");
        }
    }

    public override void Noticed(Finding finding)
    {
        if (
            finding is Finding.Notice
            {
                Content.Reason: SwimError.NotEncrypted or SwimError.UnknownKey
            } notice
        )
        {
            NoteRefusal(notice.Source, "refuses this member, because the two do not have the same keys");
        }
        else if (finding is Finding.SeedAnswered { Seed: { } seed } answer)
        {
            foreach (var attempt in Attempts.Where(one => one.Addresses?.Contains(seed) == true))
            {
                attempt.Refusal =
                    answer.Member == member.Identity
                        ? $"{attempt.Seed} leads to this member itself."
                        : $"{attempt.Seed} answers, but cannot be reached at {answer.Member.EndPoint}, which it advertises.";
                DueAt = 0;
            }
        }
    }

    public override void Tick()
    {
        foreach (var request in _requests.ToList())
        {
            var open = request.Attempts.FindAll(attempt =>
                attempt.Failure is null && MembersAt(attempt).Count == 0
            );

            if (open.Count == 0 || member.Clock.Now >= request.EndsAt || member.IsDefunct)
            {
                End(request);
                continue;
            }

            open.ForEach(AskIfDue);
            DueAt = Math.Min(DueAt, Math.Min(request.EndsAt, member.Clock.After(RetryPeriod)));
        }
    }

    public override void Stop() => _requests.ToList().ForEach(End);

    private void Resolve(Attempt attempt)
    {
        if (attempt.Seed.Literal is { } literal)
        {
            OnResolved(attempt, new([literal], []));
        }
        else
        {
            member.Begin(new LookUp(attempt.Seed, member.Identity.EndPoint.AddressFamily), (found, fault) =>
                OnResolved(attempt, found ?? ResolvedSeed.Failed(attempt.Seed, fault!))
            );
        }
    }

    private void OnResolved(Attempt attempt, ResolvedSeed found)
    {
        var others = found
            .EndPoints.Select(NodeIdentity.Unknown)
            .Where(one => !one.HasSameAddress(member.Identity))
            .ToList();
        attempt.Addresses = [.. others.Where(member.Networks.Allows).Take(MaxAddressesOfSeed)];
        attempt.Failure =
            others.Count == 0 && found.Unresolved is [var first, ..]
                ? $"{first.Name} cannot be resolved. {first.Reason}"
            : others.Count == 0 ? $"{attempt.Seed} is this member itself."
            : attempt.Addresses.Count == 0 ? $"{attempt.Seed} is outside AllowedNetworks ({member.Networks})."
            : null;
        DueAt = 0;
    }

    private void AskIfDue(Attempt attempt)
    {
        if (attempt.Addresses is null || member.Clock.Now < attempt.AskAt)
        {
            return;
        }

        try
        {
            attempt.Addresses.ForEach(address => member.Instance.Announce(address, member.Runtime));

            // R16.8: the first datagrams got no answer, so datagrams may not get through.
            if (attempt.AskAt > 0 && member.CanDoWithoutDatagrams)
            {
                attempt.Addresses.ForEach(member.AnnounceOverStream);
            }
        }
        catch (SwimException exception)
        {
            attempt.Failure = $"{attempt.Seed} cannot be asked. {exception.Message}";
        }

        attempt.AskAt = member.Clock.After(RetryPeriod);
    }

    /// <summary>
    /// Records that an address has refused this member. Only a seed with a single address fails at once, because another address may still answer.
    /// </summary>
    private void NoteRefusal(NodeIdentity source, string reason)
    {
        foreach (var attempt in Attempts.Where(one => one.Addresses?.Exists(source.HasSameAddress) == true))
        {
            attempt.Refusal = $"{source.EndPoint} {reason}.";
            attempt.Failure = attempt.Addresses!.Count == 1 ? attempt.Refusal : null;
            DueAt = 0;
        }
    }

    private List<NodeIdentity> MembersAt(Attempt attempt) =>
        [
            .. (attempt.Addresses ?? [])
                .Select(member.Seeds.MemberAt)
                .Where(record => record?.IsActive == true)
                .Select(record => record!.Value.Identity)
                .Distinct(),
        ];

    private void End(Request request)
    {
        _requests.Remove(request);
        request.Ended(request.Attempts.ConvertAll(ResultOf));
    }

    private JoinResult ResultOf(Attempt attempt)
    {
        var members = MembersAt(attempt);
        var silence = attempt.Addresses is null
            ? $"{attempt.Seed} was not resolved in time."
            : $"{attempt.Seed} does not answer. Check that a member listens at that address, and that it can reach this one at {member.Identity.EndPoint}.";
        return new JoinResult(
            attempt.Seed,
            members,
            members.Count > 0 ? null : attempt.Failure ?? attempt.Refusal ?? silence
        );
    }

    private sealed record Request(
        List<Attempt> Attempts,
        long EndsAt,
        Action<IReadOnlyList<JoinResult>> Ended
    );

    private sealed class Attempt(SeedAddress seed)
    {
        public SeedAddress Seed => seed;

        /// <summary>The addresses of the seed; null until its name is resolved.</summary>
        public List<NodeIdentity>? Addresses { get; set; }

        public long AskAt { get; set; }

        /// <summary>Why one of the seed's addresses has not let this member in.</summary>
        public string? Refusal { get; set; }

        /// <summary>Why the seed is not asked any more.</summary>
        public string? Failure { get; set; }
    }
}
