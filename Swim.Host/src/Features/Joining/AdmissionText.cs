namespace Swim.Host;

/// <summary>Says what a member that is not admitted waits for, and names each way on.</summary>
internal static class AdmissionText
{
    private const int MaxNamed = 5;

    /// <param name="misconfiguration">Why the member's own settings keep it from its seeds; null if they do not.</param>
    public static string Of(
        Admission admission,
        SeedCensus census,
        string? misconfiguration,
        HostedMember member
    )
    {
        var subject =
            admission == Admission.Waiting
                ? "This member waits, so it is unhealthy and runs no job"
                : "This member serves requests, but its jobs wait";
        var missing = census.Seeds.Where(seed => seed.Standing > SeedStanding.Willing).ToList();
        var reasons = missing
            .GroupBy(seed => seed.Standing, seed => seed.Name)
            .OrderByDescending(group => group.Key)
            .Select(group => $"{ReasonOf(group.Key)} {string.Join(", ", group.Take(MaxNamed))}");
        var alone =
            member.Policy.IsStrict ? "With StrictGuarantees, most seeds must run."
            : member.Policy.AloneAfter is null
                ? $"If no other instance runs, set Seeds to this member's advertised address{(member.Options.MembersPath is null ? "" : " and delete its MembersFile")}, or restart it with AloneAfter=30s."
            : "If no other instance runs, turn LeasesWaitForSeeds off.";

        return misconfiguration is not null
            ? $"{subject}. {misconfiguration}"
            : $"{subject}. A cluster may be running that it cannot join: {string.Join("; ", reasons)}. "
                + $"Start or reach those seeds, or correct Seeds. To join a member elsewhere, run: swim join ADDRESS. {alone}";
    }

    private static string ReasonOf(SeedStanding standing) =>
        standing switch
        {
            SeedStanding.Firewalled => "a firewall rejects its packets for",
            SeedStanding.Refusing => "its keys or its ClusterName differ from those at",
            SeedStanding.LeadsBack =>
                "a load balancer may hide other instances, because each request returns from",
            SeedStanding.Unknown => "it gets no addresses from",
            SeedStanding.Waiting => "members that wait for their own seeds answer at",
            SeedStanding.Vacant or SeedStanding.SeemsVacant => "no process runs at",
            _ => "it gets no answer from",
        };
}
