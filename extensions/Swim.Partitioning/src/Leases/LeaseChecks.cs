using System.Net;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The production checks of a member that has leases.</summary>
internal static class LeaseChecks
{
    private const int MaxNamed = 3;

    /// <summary>R25.5: a strict member reports the members with leases that are not strict, because any of them may begin a second lease.</summary>
    public static void CheckGuarantees(IMemberContext member, MemberView view)
    {
        if (!member.IsStrict)
        {
            return;
        }

        var snapshot = view.Snapshot!;
        var others = snapshot
            .Members.Select(other => other.Identity)
            .Where(other =>
                snapshot.GetMetadata(other).Offer is { IsStrict: false } offer
                && offer.Subscriptions.ContainsKey(LeaseKeeper.TopicName)
            )
            .OrderBy(other => other.Generation)
            .ToList();
        var names = string.Join(", ", others.Take(MaxNamed).Select(view.NameOf));
        var more = others.Count > MaxNamed ? " and more" : "";
        member.Checks.Set(
            ProductionCheck.MixedGuarantees,
            others.Count == 0
                ? null
                : $"This member has StrictGuarantees, but it is off at {names}{more}. Jobs and workers have only the default guarantee until all instances have it."
        );
    }

    /// <summary>
    /// Warns on Windows without a witness, because crash detection (R20.11) needs the resets and ICMP errors that the Windows firewall does not send.
    /// </summary>
    public static void CheckPlatform(IMemberContext member, bool isWindows)
    {
        if (
            isWindows
            && !member.Checks.IsDevelopment
            && !MemberWitness.Of(member).IsPresent
            && member.Snapshot is { Identity.EndPoint.Address: var address }
            && !IPAddress.IsLoopback(address)
        )
        {
            member.Checks.Set(
                ProductionCheck.HiddenCrashes,
                "The firewall of Windows sends neither resets nor ICMP errors by default, so a crash here looks like a lost machine. "
                    + "A job then moves after about 21 s, and between two instances it may stop for minutes. Call AddDatabaseWitness, or run at least three instances."
            );
        }
    }
}
