using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Decides which members get their keys by name and which by endpoint. The members and the time are arguments. A member's traits are the part of its metadata
/// that shows what its release supports, and a namesake is another member with the same name.
/// <para>
/// A member without metadata is a newcomer whose name has not arrived yet, a member without a name, or a member of the first release, which places all members
/// by their endpoints. A wrong guess would move the keys of members that did not change. So all members are asked for their traits, and a newcomer is left out
/// until its metadata arrives. A member that is still silent after the timeout runs the first release.
/// </para>
/// </summary>
/// <param name="timeout">How long the metadata of a newcomer may take, once that has answered a probe.</param>
/// <param name="requestTraits">Asks all members for their traits; null if that is not possible, so that silence tells nothing.</param>
internal sealed class NameTracker(TimeSpan timeout, Action? requestTraits)
{
    private const int PollsPerTimeout = 3;
    private const int UnprovenTimeouts = 10;

    // Null before the first call.
    private Dictionary<(UInt128, int), Entry>? _entries;
    private bool _hasRequested;

    /// <summary>When to call <see cref="Apply"/> again although nothing has happened, by its clock; null for never.</summary>
    public TimeSpan? DueAt { get; private set; }

    /// <summary>The members that own keys, each with the name by which it is placed, if any.</summary>
    /// <param name="chosen">The members that the filter chose.</param>
    /// <param name="snapshot">What this member knows.</param>
    /// <param name="elapsed">The time by a clock that never jumps.</param>
    public ChosenMember[] Apply(ChosenMember[] chosen, SwimSnapshot<NodeIdentity> snapshot, TimeSpan elapsed)
    {
        var entries = _entries = Track(snapshot, elapsed);
        DueAt = entries.Values.Min(entry =>
            entry.Wait is { IsPolled: true } ? elapsed + (timeout / PollsPerTimeout) : entry.Wait?.Until
        );

        if (!chosen.Any(member => EntryOf(member).Metadata?.Name is not null))
        {
            return chosen;
        }

        var all = entries.Values;

        if (!_hasRequested && all.Any(entry => entry.IsSilent))
        {
            _hasRequested = true;
            requestTraits?.Invoke();
        }

        // Members of the second release place all that share a name by their endpoints, and all members must agree.
        var allReport = !all.Any(entry => entry.Metadata?.Traits is { ReportsNamesakes: false });

        // Members of the second release also overlook a silent member. If that member owns no keys, agreeing with them matters more than agreeing with it.
        var deciding = allReport ? all : chosen.Select(EntryOf).Concat(all.Where(entry => !entry.IsSilent));

        if (deciding.Any(IsOfFirstRelease))
        {
            return chosen;
        }

        return
        [
            .. chosen
                .Where(member => EntryOf(member).Metadata is not null)
                .GroupBy(member => EntryOf(member).Metadata!.Name)
                .SelectMany(Place)
                .Order(),
        ];

        Entry EntryOf(ChosenMember member) => entries[AddressOf(member.Identity)];

        IEnumerable<ChosenMember> Place(IGrouping<string?, ChosenMember> namesakes)
        {
            var isShared =
                namesakes.Count() > 1
                && (!allReport || namesakes.Any(one => EntryOf(one).Metadata!.Traits?.HasNamesake == true));

            if (namesakes.Key is null || isShared)
            {
                return namesakes;
            }

            // No holder of the name reports another, so the older one has probably crashed. It keeps its keys until it is suspected.
            var holder = namesakes.MinBy(one => (IsSuspect(one.Identity, snapshot), one.Identity.Generation));
            return [holder with { Name = namesakes.Key }];
        }
    }

    private static (UInt128, int) AddressOf(NodeIdentity member) => (member.AddressBits, member.Port);

    private static bool IsSuspect(NodeIdentity member, SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.TryGetMember(member, out var record) && record.Status == MemberStatus.Suspect;

    private bool IsOfFirstRelease(Entry entry) =>
        entry.Metadata == MemberMetadata.None
            ? entry.IsSilent && requestTraits is not null
            : entry.Metadata is { Traits: null };

    private Dictionary<(UInt128, int), Entry> Track(SwimSnapshot<NodeIdentity> snapshot, TimeSpan elapsed)
    {
        var entries = snapshot.Members.ToDictionary(
            member => AddressOf(member.Identity),
            member => Next(member.Identity, snapshot, elapsed)
        );
        var own = snapshot.GetMetadata(snapshot.Identity);
        entries[AddressOf(snapshot.Identity)] = new(snapshot.Identity, own, IsSilent: false, Wait: null);
        return entries;
    }

    private Entry Next(NodeIdentity identity, SwimSnapshot<NodeIdentity> snapshot, TimeSpan elapsed)
    {
        var metadata = snapshot.GetMetadata(identity);
        var isSilent = metadata == MemberMetadata.None;

        // The older members that this one finds when it joins are no newcomers: the first sync brings their metadata.
        var isFound = _entries is { Count: 1 } && identity.Generation < snapshot.Identity.Generation;

        if (!isSilent || _entries is null || isFound || requestTraits is null)
        {
            return new(identity, metadata, isSilent, Wait: null);
        }

        var before = _entries.GetValueOrDefault(AddressOf(identity));
        var wait = before?.Identity == identity ? before.Wait : new Wait(elapsed, elapsed + timeout);

        // A newcomer that stalls or has crashed could not send its metadata, so the timeout runs only once it is seen to work. In a
        // large cluster it may take long until this member probes it, and then it is enough that no other suspects it.
        if (wait is not null && !snapshot.IsProvenAlive(identity))
        {
            var isUnproven =
                elapsed - wait.Since < UnprovenTimeouts * timeout || IsSuspect(identity, snapshot);
            wait = isUnproven ? wait with { Until = elapsed + timeout, IsPolled = true } : wait;
        }
        else if (wait is not null)
        {
            wait = wait with { IsPolled = false };
        }

        // A new process at the address of an active member most likely has the name of that member.
        return elapsed < wait?.Until
            ? new(identity, before?.Metadata, isSilent, wait)
            : new(identity, MemberMetadata.None, isSilent, Wait: null);
    }

    /// <summary>The wait for the metadata of a newcomer.</summary>
    /// <param name="Since">When the newcomer appeared.</param>
    /// <param name="Until">When the wait ends.</param>
    /// <param name="IsPolled">Whether the wait must be polled, because the newcomer has yet to answer a probe and an answer raises no event.</param>
    private sealed record Wait(TimeSpan Since, TimeSpan Until, bool IsPolled = false);

    /// <param name="Identity">The active member.</param>
    /// <param name="Metadata">Its metadata, or while that is awaited the one of its predecessor; null if there was none.</param>
    /// <param name="IsSilent">Whether it is another member, and no metadata of this identity has arrived.</param>
    /// <param name="Wait">The wait for its metadata; null if there is none.</param>
    private sealed record Entry(NodeIdentity Identity, MemberMetadata? Metadata, bool IsSilent, Wait? Wait);
}
