namespace Swim.Host;

/// <summary>Says what a member that is not admitted waits for, and names each way on.</summary>
internal static class AdmissionText
{
    private const int MaxNamed = 5;

    public static string Of(Admission admission, SeedCensus census, SeedReach reach, HostedMember member)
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
                ? $"If no other instance runs, set Seeds to this member's advertised address{(member.Options.MembersPath is { } path ? $" and delete {path}" : "")}, or restart it with AloneAfter=30s."
            : "If no other instance runs, turn LeasesWaitForSeeds off.";

        var worst = missing.Select(seed => seed.Standing).DefaultIfEmpty().Max();
        var container =
            worst == SeedStanding.Silent && reach.ContainerAdvice is { } advice ? $" {advice}" : "";

        return reach.Misconfiguration is { } misconfiguration
            ? $"{subject}. {misconfiguration}"
            : $"{subject}. A cluster may be running that it cannot join: {string.Join("; ", reasons)}. "
                + $"{CureOf(worst, member.Seeds.Lookups.CanChange)}{container} To join a member elsewhere, run: swim join ADDRESS. {alone}";
    }

    /// <param name="canChange">Whether the seeds include a name or a provider.</param>
    private static string CureOf(SeedStanding standing, bool canChange) =>
        standing switch
        {
            SeedStanding.Refusing =>
                "Give all instances the same keys and ClusterName, or stop those that are outdated.",
            SeedStanding.Firewalled =>
                "Open the firewall, or let the Service list the pods that are not ready.",
            SeedStanding.Unknown =>
                "Correct Seeds or the name server, or start the seed whose name sorts first.",
            SeedStanding.Silent when canChange =>
                "Let packets pass to those seeds. If their machine is dead, take it out of the seeds, which in Kubernetes is: kubectl delete node NAME.",
            _ => "Start or reach those seeds, or correct Seeds.",
        };

    private static string ReasonOf(SeedStanding standing) =>
        standing switch
        {
            SeedStanding.Firewalled => "a firewall, or a Service without endpoints, rejects its packets for",
            SeedStanding.Refusing => "its keys or its ClusterName differ from those at",
            SeedStanding.LeadsBack =>
                "a load balancer may hide other instances, because each request returns from",
            SeedStanding.Unknown => "it gets no addresses from",
            SeedStanding.Waiting => "members that wait for their own seeds answer at",
            SeedStanding.Vacant or SeedStanding.SeemsVacant => "no process runs at",
            _ => "it gets no answer from",
        };
}
