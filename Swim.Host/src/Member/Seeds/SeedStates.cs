using System.Net;

namespace Swim.Host;

/// <summary>What a member has found when it last asked its seeds while it knew no other member.</summary>
/// <param name="Seeds">The addresses at which another instance may run.</param>
/// <param name="Unresolved">The names of further seeds, which cannot be resolved.</param>
/// <param name="FailedProviders">The names of the providers that have failed, and have given no seeds yet.</param>
/// <param name="AreAllKnown">Whether every provider and every name has given endpoints.</param>
internal sealed record SeedRound(
    NodeIdentity[] Seeds,
    string[] Unresolved,
    string[] FailedProviders,
    bool AreAllKnown
)
{
    public bool HasSeeds => Seeds.Length + Unresolved.Length + FailedProviders.Length > 0;
}

/// <summary>R17.12: an earlier run of this member, in which it was admitted.</summary>
/// <param name="Leavers">The addresses of the seeds that had left or were removed before it stopped, and that it has not seen since.</param>
internal sealed record FormerRun(IReadOnlyList<IPEndPoint> Leavers);

/// <summary>
/// Owns all that a member knows about its seeds: which addresses they stand for, and <see cref="SeedState">what each address is</see>. Joining writes the
/// table with the methods named <c>Note…</c>. Admission, leases, caches, warnings and hints only read it, and none of them needs to know about aliases.
/// </summary>
/// <param name="given">The seeds that no provider is asked for.</param>
internal sealed class SeedStates(HostedMember member, SeedAddress[] given)
{
    /// <summary>How many rounds seeds get to appear or answer. With the default waits, that is about eight seconds.</summary>
    public const int PatientRounds = 5;

    // A member that has lost its seeds asks them at least once in JoinRetryMax, and two of its requests may be lost.
    private const int RoundsOfRequest = 3;

    // Limits the entries. At the limit all are forgotten, and each is learned again with its next request.
    private const int MaxEntries = 4096;

    // The key is the number that stands for an address in a referral.
    private readonly Dictionary<ulong, SeedEntry> _entries = [];
    private volatile KnownSeeds _known = KnownSeeds.None;
    private volatile bool _hasSeeds = given.Any(
        member.Options.Seeds.Where(seed => seed.Literal is not null).Contains
    );
    private bool _hasDecided;
    private int _rounds;
    private (NodeIdentity Source, long Until) _refusedStranger;

    public SeedLookups Lookups { get; } = new(member, given);

    /// <summary>Whether the options or the members file name any seed or provider.</summary>
    public bool HasSources { get; } = given.Length + member.Options.SeedProviders.Count > 0;

    /// <summary>When <see cref="SwimNodeOptions.AloneAfter"/> ends, by the member's clock.</summary>
    public long AloneAt { get; } = member.Clock.After(member.Policy.AloneAfter);

    /// <summary>R17.12: what the members file says of this member's last run; null unless it was admitted then, with the same address, cluster and key.</summary>
    public FormerRun? Former { get; set; }

    /// <summary>R17.12: a process that is no seed, keeps asking this member, and has another key or cluster name; null if there is none.</summary>
    public NodeIdentity? RefusedStranger =>
        member.Clock.Now < _refusedStranger.Until ? _refusedStranger.Source : null;

    /// <summary>Whether any address has been asked, be it a seed or an address that an operator has named.</summary>
    public bool HasAsked => _entries.Count > 0;

    /// <summary>Null until the seeds have been asked.</summary>
    public SeedRound? Round { get; private set; }

    /// <summary>The seeds at the last decision to join. Any thread may read them.</summary>
    public KnownSeeds Known => _known;

    /// <summary>The addresses at which another instance may run. Requests that all come back are no proof while the member waits for admission.</summary>
    public NodeIdentity[] Others =>
        Array.FindAll(_hasDecided ? Lookups.Addresses : [], seed =>
            !IsOwnByLoopback(seed)
            && (member.Life.Now.Admission == Admission.Waiting || StateOf(seed) != SeedState.Self)
        );

    /// <summary>Whether all lookups have ended, so that <see cref="Others"/> is complete.</summary>
    public bool IsComplete => !HasSources || (_hasDecided && !Lookups.IsWaiting);

    /// <summary>Whether each name and provider has answered or failed once, so that the seeds can be counted.</summary>
    public bool IsListed => !HasSources || (_hasDecided && Lookups.HaveEndedOnce);

    /// <summary>Whether this member's own address is among its seeds. A request that comes back through a load balancer does not show that.</summary>
    public bool ListsSelf => Lookups.NamesSelf || !HasSources || Lookups.Addresses.Any(IsOwnByLoopback);

    /// <summary>Whether this member has seeds, and has never met another member. Any thread may read it, and the next two.</summary>
    public bool IsUnanswered => _hasSeeds && !member.Life.Now.HasEndedSearch;

    /// <summary>Whether the machines of all seeds have once reported that no member runs there.</summary>
    public bool WereAllClosed { get; private set; }

    /// <summary>Whether the seeds have once turned out to be only this member itself.</summary>
    public bool WasOnlySeed { get; private set; }

    /// <summary>R16.13: whether the aliases have had their first requests, so that they have probably led to every instance of a small service.</summary>
    public bool IsExplored { get; private set; }

    /// <summary>Whether the last request to each seed has reached this member itself. That is normal for the first instance behind a load balancer.</summary>
    public bool HaveAllReturned =>
        Round?.Seeds is [_, ..] seeds && seeds.Select(Resolve).All(member.Identity.HasSameAddress);

    /// <summary>One address for each other instance that the seeds name. An instance may have one of each family, so only this member's family counts.</summary>
    private NodeIdentity[] Instances =>
        Array.FindAll(Lookups.Addresses, seed =>
            seed.IsIPv4 == member.Identity.IsIPv4 && !IsOwnByLoopback(seed)
        );

    public SeedState StateOf(NodeIdentity seed) => EntryOf(seed)?.State ?? SeedState.NotAsked;

    /// <summary>Returns the entry of an address without a generation, or null if the address has not been asked.</summary>
    public SeedEntry? EntryOf(NodeIdentity seed) =>
        seed.Generation == 0 ? EntryOf(Referral.NumberOf(seed)) : null;

    public SeedEntry? EntryOf(ulong number) => _entries.GetValueOrDefault(number);

    /// <summary>Returns the record of the member that an address reaches, under whichever name; null if no such member is known.</summary>
    public MemberRecord<NodeIdentity>? MemberAt(NodeIdentity seed) =>
        member.Snapshot.TryGetMember(Resolve(seed), out var record) ? record : null;

    /// <summary>Whether a seed of the latest lookup reaches the member with this address.</summary>
    public bool LeadsTo(NodeIdentity address) =>
        Lookups.Addresses.Select(Resolve).Any(address.HasSameAddress);

    /// <summary>Whether a member has answered at an address under another name. A balancer may be in between, which keeps a flow at one instance.</summary>
    public bool IsIndirect(NodeIdentity seed) => StateOf(seed) >= SeedState.Alias;

    /// <summary>Whether an address is only another name of this member, or of a member that is known.</summary>
    public bool RepeatsKnownMember(NodeIdentity seed) =>
        StateOf(seed) == SeedState.Self || (IsIndirect(seed) && MemberAt(seed) is not null);

    /// <summary>Must be called for each packet that is sent. It recognizes a request to join by a destination without a generation.</summary>
    public void NoteSent(NodeIdentity to, PacketChannel channel)
    {
        if (to.Generation == 0 && EntryOf(to) is null)
        {
            if (_entries.Count == MaxEntries)
            {
                _entries.Clear();
            }

            _entries[Referral.NumberOf(to)] = new SeedEntry(to);
        }

        EntryOf(to)?.NoteRequest(channel);
    }

    /// <summary>Notes that the process at an address has another key or cluster name.</summary>
    public void NoteRefusal(NodeIdentity source, SwimError reason)
    {
        if (EntryOf(source) is { } seed)
        {
            seed.Refusal = (reason, member.Clock.Now);
        }
        else
        {
            _refusedStranger = (source, member.Clock.After(RoundsOfRequest * member.Options.JoinRetryMax));
        }
    }

    /// <summary>R17.12: whether a seed refuses this member. A refusal that is no longer repeated becomes silence.</summary>
    public bool IsRefusing(NodeIdentity seed) =>
        member.Clock.Now - EntryOf(seed)?.Refusal?.At
        < Math.Max(Verdicts.RefusalLifetime.Ticks, RoundsOfRequest * member.Options.JoinRetryMax.Ticks);

    /// <summary>Notes that a request for an address has reached a member that advertises another address, or this member itself.</summary>
    public void NoteAnswer(NodeIdentity seed, NodeIdentity reached)
    {
        if (_known.Present.Contains(seed))
        {
            NoteDecision();
        }

        member.Notice(new Finding.SeedAnswered(seed, reached));
    }

    /// <summary>Forgets what an address has led to when a member comes up at that address, because the address is then that member's own.</summary>
    public void NoteMemberUp(NodeIdentity other) => _entries.Remove(Referral.NumberOf(other));

    public void NoteExplored() => IsExplored = true;

    /// <summary>Publishes the latest lookups as <see cref="Known"/>, when the member decides whom to ask.</summary>
    public void NoteDecision()
    {
        // R16.13: no member will ever have the address of an alias, so it would count as an unmet instance for good.
        var instances = Instances;
        var present = Array.FindAll(instances, seed => !IsIndirect(seed));
        var first = _known.First ?? (Lookups.IsWaiting ? null : [.. instances]);
        _hasDecided = true;

        if (first != _known.First || !present.ToHashSet().SetEquals(_known.Present))
        {
            _known = new KnownSeeds(present, first);
            member.Notice(new Finding.SeedsChanged());
        }
    }

    /// <summary>Notes that all seeds have been asked, except for those that are active members.</summary>
    /// <param name="isAlone">Whether the member knew no other member when it asked.</param>
    public void NoteAsked(bool isAlone)
    {
        if (IsComplete && !Lookups.HasFailed && Lookups.HasAny && Lookups.Addresses.All(IsOwnByLoopback))
        {
            WasOnlySeed = true;
            member.Notice(new Finding.OnlySeed());
        }

        // It is known why seeds that have left or were removed do not answer.
        if (isAlone && !(Lookups.Addresses is [_, ..] seeds && seeds.All(IsGone)))
        {
            Round = new SeedRound(Others, Lookups.Unresolved, Lookups.FailedProviders, Lookups.AreAllKnown);
            _hasSeeds = (++_rounds < PatientRounds && _hasSeeds) || Round.HasSeeds;
            member.Notice(new Finding.SeedsAsked(Round));
        }
    }

    /// <summary>Notes that the judge has checked a seed's ports. A closed port ends a refusal at once.</summary>
    public void NoteChecked(NodeIdentity address)
    {
        if (member.Judge.PortsOf(address) == SeedPorts.Closed)
        {
            EntryOf(address)?.Refusal = null;
        }

        if (
            !WereAllClosed
            && Round is { AreAllKnown: true, Seeds: [_, ..] seeds }
            && member.Life.Now.HasMetNobody
            && seeds.All(seed => member.Judge.PortsOf(seed) == SeedPorts.Closed)
        )
        {
            WereAllClosed = true;
            member.Notice(new Finding.NoSeedRuns());
        }
    }

    /// <summary>Returns the address of the member that a seed has last led to.</summary>
    public NodeIdentity Resolve(NodeIdentity seed) => EntryOf(seed)?.Reached ?? seed;

    /// <summary>The name of a machine may stand for 127.0.1.1, and <c>localhost</c> for both families.</summary>
    public bool IsOwnByLoopback(NodeIdentity seed) =>
        seed.Port == member.Identity.Port
        && IPAddress.IsLoopback(seed.EndPoint.Address)
        && (
            SwimNodeOptions.IsAny(member.Options.BindEndPoint.Address)
            || seed.IsIPv4 != member.Identity.IsIPv4
        );

    private bool IsGone(NodeIdentity seed) =>
        MemberAt(seed) is { } known && (known.HasLeft || member.Snapshot.IsRemoved(known.Identity));
}
