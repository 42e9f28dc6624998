using System.Text.Json.Nodes;
using Swim.Host;
using static Swim.Host.PageDocument;

namespace Swim.ServiceDiscovery;

/// <summary>The dashboard page of services: who serves each name, where, and whether it takes calls. All of that is in the members' tags.</summary>
internal sealed class ServicesPage : IDashboardPage
{
    public const string PageName = "services";

    private static readonly Dictionary<string, PageTone> Tones = new()
    {
        ["ready"] = PageTone.Good,
        ["degraded"] = PageTone.Warning,
        ["suspect"] = PageTone.Warning,
        ["not-ready"] = PageTone.Warning,
        ["unreachable"] = PageTone.Bad,
        ["down"] = PageTone.Bad,
        ["unavailable"] = PageTone.Bad,
    };

    private static readonly TableLayout<IGrouping<string, Instance>> Services = new TableLayout<
        IGrouping<string, Instance>
    >()
        .Text("name", "Service", service => service.Key)
        .Status(Tones, StatusOf)
        .Number("ready", "Ready", service => ReadyOf(service).Count())
        .Number("instances", "Instances", service => service.Count())
        .Members("servedBy", "Served by", ReadyOf);

    // A user name and a password cannot be part of an address, so every reader may see it.
    private static readonly TableLayout<Instance> Instances = new TableLayout<Instance>()
        .Text("service", "Service", one => one.Service)
        .Member("member", "Member", one => one.Member)
        .Status(Tones, one => WordOf(one.Condition))
        .Text("endpoints", "Endpoints", one =>
            ArrayOf(one.Addresses.Select(address => (JsonNode?)address.OriginalString))
        )
        .Detail("failingChecks", "Failing checks", one => one.FailingChecks);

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
                    Services.ToTable(
                        "services",
                        "Services",
                        services,
                        "No service has this text in its name."
                    ),
                    Instances.ToTable("instances", "Instances", instances),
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

    /// <summary>
    /// Lists the instances of all services. A member that is down stays listed, to show where a service went, unless it has left or was removed.
    /// </summary>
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
                if (ServiceName.FromTag(key) is not { } name)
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

    private static IEnumerable<PageMember> ReadyOf(IEnumerable<Instance> instances) =>
        instances.Where(one => one.Condition == Condition.Ready).Select(one => one.Member);

    private sealed record Instance(
        string Service,
        PageMember Member,
        Condition Condition,
        Uri[] Addresses,
        string? FailingChecks
    );
}
