using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;
using static Swim.Host.PageDocument;

namespace Swim.Partitioning;

/// <summary>The dashboard page of ownership: the share of each member, the owners of a key, and whether the members agree.</summary>
internal sealed class OwnershipPage : IDashboardPage
{
    private const string PageName = "ownership";
    private const int OwnersOfKey = 3;

    // Counting reads two million slots, so it is done once for each map.
    private static readonly ConditionalWeakTable<OwnershipMap, int[]> SlotCounts = [];

    private static readonly TableLayout<KeyOwners> Keys = new TableLayout<KeyOwners>()
        .Text("key", "Key", one => one.Key)
        .Member("owner", "Owner", one => one.Owners.FirstOrDefault())
        .Members("next", "Next in line", one => one.Owners.Skip(1))
        .Hidden("fingerprint", one => FingerprintOf(one.Map));

    private static readonly TableLayout<MemberSlots> Shares = new TableLayout<MemberSlots>()
        .Member("member", "Member", one => one.Member)
        .Column(new("share", "Share of the keys", PageColumnKind.Share), one =>
            (double)one.Count / Slots.Count
        );

    private static readonly TableLayout<IGrouping<string, PageMember>> Maps = new TableLayout<
        IGrouping<string, PageMember>
    >()
        .Text("fingerprint", "Fingerprint", users => users.Key)
        .Members("usedBy", "Used by", users => users.Order(PageOrder.OfMembers));

    private ImmutableList<ClusterOwnership> _ownerships = [];

    public string Name => PageName;

    /// <summary>Adds an ownership to the page of its member. Of several, the page shows the first, and lists the others as other maps.</summary>
    public static OwnershipPage? Show(ISwimCluster cluster, ClusterOwnership ownership)
    {
        var page = cluster.GetPages().GetOrAdd(PageName, () => new OwnershipPage());

        if (page is not null)
        {
            ImmutableInterlocked.Update(ref page._ownerships, all => all.Add(ownership));
        }

        return page;
    }

    public void Remove(ClusterOwnership ownership) =>
        ImmutableInterlocked.Update(ref _ownerships, all => all.Remove(ownership));

    public JsonNode? Report() => ArrayOf(_ownerships.Select(one => (JsonNode?)FingerprintOf(one.Current)));

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        if (_ownerships is not [{ Current: var map }, ..])
        {
            return default;
        }

        var users = (
            from report in request.Reports
            where report.Content.ValueKind == JsonValueKind.Array
            from fingerprint in report.Content.EnumerateArray()
            select (report.Member, Fingerprint: fingerprint.ToString())
        ).ToLookup(one => one.Fingerprint, one => one.Member);
        var own = FingerprintOf(map);
        var otherMaps = users.Where(group => group.Key != own).ToList();

        // A member outside of this map may belong to another service, whose filter rightly gives it another map.
        var owners = map.Members.Select(member => member.EndPoint).ToHashSet();

        // This member's own report may be older than its map.
        owners.Remove(request.Snapshot.Identity.EndPoint);
        var dissenters = otherMaps
            .SelectMany(group => group)
            .Except(users[own])
            .Where(member => owners.Contains(member.EndPoint))
            .ToList();

        return new(
            new PageContent(
                "Ownership",
                [
                    Keys.ToTable(
                        "keys",
                        "Owner of the key",
                        request.LookUp is { } key ? [OwnersOf(key, map, request)] : []
                    ),
                    Maps.ToTable("otherMaps", "Other maps", otherMaps),
                    Shares.ToTable("shares", "Shares", SlotsOf(map, request), "No member owns keys."),
                ]
            )
            {
                Summary = $"The map {own} divides the keys among {Counted(map.Members.Count, "member")}.",
                LookUpLabel = "Key to look up",
                Troubles = [.. TroublesOf(map, dissenters, request.Snapshot)],
            }
        );
    }

    private static IEnumerable<PageTrouble> TroublesOf(
        OwnershipMap map,
        List<PageMember> dissenters,
        SwimSnapshot<NodeIdentity> snapshot
    )
    {
        if (map.Members.Count == 0 && snapshot.ConnectionState != ConnectionState.Defunct)
        {
            yield return new(
                PageTone.Bad,
                "No member owns keys. Check the Filter and the weights of the ownership."
            );
        }

        if (dissenters is [var first, ..])
        {
            var who = dissenters.Count == 1 ? $"{first}" : $"{first} and {dissenters.Count - 1} more";
            yield return new(
                PageTone.Warning,
                $"{PageMember.Of(snapshot, snapshot.Identity)} disagrees with {who} about the owners of keys. That is normal for seconds after a change. If it lasts, give all the same OwnershipOptions."
            );
        }
    }

    private static string FingerprintOf(OwnershipMap map) =>
        map.Fingerprint.ToString("x16", CultureInfo.InvariantCulture);

    private static KeyOwners OwnersOf(string key, OwnershipMap map, PageRequest request)
    {
        var owners = map.Members.Count == 0 ? [] : map.OwnersOf(key, OwnersOfKey);
        return new(key, [.. owners.Select(owner => PageMember.Of(request.Snapshot, owner))], map);
    }

    private static IEnumerable<MemberSlots> SlotsOf(OwnershipMap map, PageRequest request) =>
        map
            .Members.Zip(
                map.Members.Count == 0 ? [] : SlotCounts.GetValue(map, CountSlots),
                (member, count) => new MemberSlots(PageMember.Of(request.Snapshot, member), count)
            )
            .OrderBy(one => one.Member, PageOrder.OfMembers);

    private static int[] CountSlots(OwnershipMap map)
    {
        var counts = new int[map.Members.Count];

        foreach (var owner in map.Placement.Owners)
        {
            counts[owner]++;
        }

        return counts;
    }

    private sealed record KeyOwners(string Key, PageMember[] Owners, OwnershipMap Map);

    private sealed record MemberSlots(PageMember Member, int Count);
}
