using System.Text.Json.Nodes;
using Swim.Host;
using static Swim.Host.PageDocument;

namespace Swim.ServiceDiscovery;

/// <summary>The dashboard page of services: who serves each name, where, and whether it takes calls. All of that is in the members' tags.</summary>
internal sealed class ServicesPage : IDashboardPage
{
    public const string PageName = "services";

    private static readonly PageColumn Status = new("status", "Status", PageColumnKind.Status)
    {
        Tones = new Dictionary<string, PageTone>
        {
            ["ready"] = PageTone.Good,
            ["degraded"] = PageTone.Warning,
            ["suspect"] = PageTone.Warning,
            ["not-ready"] = PageTone.Warning,
            ["unreachable"] = PageTone.Bad,
            ["down"] = PageTone.Bad,
            ["unavailable"] = PageTone.Bad,
        },
    };

    private static readonly PageColumn[] ServiceColumns =
    [
        new("name", "Service"),
        Status,
        new("ready", "Ready", PageColumnKind.Number),
        new("instances", "Instances", PageColumnKind.Number),
        new("servedBy", "Served by", PageColumnKind.Member),
    ];

    private static readonly PageColumn[] InstanceColumns =
    [
        new("service", "Service"),
        new("member", "Member", PageColumnKind.Member),
        Status,
        new("endpoints", "Endpoints"),
        new("failingChecks", "Failing checks", PageColumnKind.Detail),
    ];

    // In rising order of concern.
    private enum Condition
    {
        Ready,
        Draining,
        Suspect,
        NotReady,
        Unreachable,
        Down,
    }

    public string Name => PageName;

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var all = InstancesOf(request.Snapshot)
            .OrderBy(one => one.Service, StringComparer.Ordinal)
            .ThenBy(one => one.Member, PageOrder.OfMembers)
            .ToList();

        if (all.Count == 0)
        {
            return default;
        }

        var chosen = all.FindAll(one =>
            one.Service.Contains(request.LookUp ?? "", StringComparison.OrdinalIgnoreCase)
        );
        var services = chosen
            .GroupBy(one => one.Service)
            .OrderBy(service => StatusOf(service) != "unavailable");
        var instances = chosen.OrderByDescending(one => one.Condition);

        return new(
            new PageContent(
                "Services",
                [
                    new("services", "Services", ServiceColumns, [.. services.Select(ServiceRow)])
                    {
                        EmptyText = "No service has this text in its name.",
                    },
                    new("instances", "Instances", InstanceColumns, [.. instances.Select(InstanceRow)]),
                ]
            )
            {
                LookUpLabel = "Part of a name",
                Troubles =
                [
                    .. all.GroupBy(one => one.Service)
                        .Where(service => StatusOf(service) == "unavailable")
                        .Select(TroubleOf),
                ],
            }
        );
    }

    /// <summary>A member that is down stays listed, because it is the answer to where a service went. One that has left or was removed does not.</summary>
    private static IEnumerable<Instance> InstancesOf(SwimSnapshot<NodeIdentity> snapshot)
    {
        var members = snapshot
            .MembershipState.Where(member =>
                !member.HasLeft
                && !snapshot.IsRemoved(member.Identity)
                && !member.Identity.HasSameAddress(snapshot.Identity)
            )
            .Select(member => (member.Identity, member.Status));

        foreach (
            var (identity, status) in snapshot.HasLeft
                ? members
                : members.Append((snapshot.Identity, MemberStatus.Alive))
        )
        {
            var metadata = snapshot.GetMetadata(identity);
            var failing = ReadinessTags.FailingOf(metadata);

            foreach (var (key, value) in metadata.Tags)
            {
                if (ReadinessTags.ServiceIn(key, metadata) is not { } name)
                {
                    continue;
                }

                _ = ServiceAddress.TryParseAll(value, identity.EndPoint.Address, out var addresses);
                var condition = status switch
                {
                    MemberStatus.Down => Condition.Down,
                    _ when metadata.IsDraining => Condition.Draining,
                    _ when addresses.Length == 0 => Condition.Unreachable,
                    _ when failing is not null => Condition.NotReady,
                    MemberStatus.Suspect => Condition.Suspect,
                    _ => Condition.Ready,
                };
                yield return new Instance(
                    name,
                    PageMember.Of(snapshot, identity),
                    condition,
                    addresses,
                    failing
                );
            }
        }
    }

    // A suspect is still called if no other instance is ready, and most suspicions end within seconds.
    private static string StatusOf(IEnumerable<Instance> instances) =>
        instances.All(one => one.Condition == Condition.Draining) ? "draining"
        : !instances.Any(one => one.Condition is Condition.Ready or Condition.Suspect) ? "unavailable"
        : instances.Any(one => one.Condition > Condition.Draining) ? "degraded"
        : "ready";

    private static PageTrouble TroubleOf(IGrouping<string, Instance> instances)
    {
        var counts = instances
            .GroupBy(one => WordOf(one.Condition).Replace('-', ' '))
            .Select(same =>
                same.Count() == 1 ? $"{same.First().Member} is {same.Key}" : $"{same.Count()} are {same.Key}"
            );
        return new(
            PageTone.Bad,
            $"The service {instances.Key} has no ready instance: {string.Join(", ", counts)}."
        );
    }

    private static JsonObject ServiceRow(IGrouping<string, Instance> instances)
    {
        var ready = instances.Where(one => one.Condition == Condition.Ready).ToList();

        return new()
        {
            ["name"] = instances.Key,
            ["status"] = StatusOf(instances),
            ["ready"] = ready.Count,
            ["instances"] = instances.Count(),
            ["servedBy"] = ArrayOf(ready.Select(one => one.Member)),
        };
    }

    // A user name and a password cannot be part of an address, so every reader may see it.
    private static JsonObject InstanceRow(Instance instance) =>
        new()
        {
            ["service"] = instance.Service,
            ["member"] = instance.Member.ToJson(),
            ["status"] = WordOf(instance.Condition),
            ["endpoints"] = ArrayOf(instance.Addresses.Select(address => (JsonNode?)address.OriginalString)),
            ["failingChecks"] = instance.FailingChecks,
        };

    private sealed record Instance(
        string Service,
        PageMember Member,
        Condition Condition,
        Uri[] Addresses,
        string? FailingChecks
    );
}
