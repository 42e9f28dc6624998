namespace Swim.Host;

/// <summary>What a member that is not admitted waits for.</summary>
/// <param name="NeedsOperator">Whether the wait will probably not end by itself. Only then does the text name the steps that could start a second cluster.</param>
internal sealed record AdmissionText(string Text, bool NeedsOperator)
{
    private const int MaxNamed = 5;

    public static AdmissionText Of(
        Admission admission,
        SeedCensus census,
        SeedReach reach,
        HostedMember member
    )
    {
        var subject =
            admission == Admission.Waiting
                ? "This member waits, so it is unhealthy and runs no job"
                : "This member serves requests, but its jobs wait";

        if (reach.Misconfiguration is { } misconfiguration)
        {
            return new($"{subject}. {misconfiguration}", NeedsOperator: true);
        }

        var missing = census.Seeds.Where(seed => seed.Standing > SeedStanding.Willing).ToList();
        var reasons = missing
            .GroupBy(seed => seed.Standing, seed => seed.Name)
            .OrderByDescending(group => group.Key)
            .Select(group => $"{ReasonOf(group.Key)} {string.Join(", ", group.Take(MaxNamed))}");
        var worst = missing.Select(seed => seed.Standing).DefaultIfEmpty().Max();
        var needsOperator =
            missing.Exists(seed => seed.Standing == SeedStanding.Refusing)
            || member.Clock.Now >= Permit.NormalWait.Ticks;
        string?[] sentences =
        [
            $"{subject}. A cluster may be running that it cannot join: {string.Join("; ", reasons)}.",
            needsOperator ? CureOf(worst, member.Seeds.Lookups) : "It keeps trying.",
            worst == SeedStanding.Silent ? reach.ContainerAdvice : null,
            needsOperator ? "To join a member elsewhere, run: swim join ADDRESS." : null,
            needsOperator ? AdviceIfAlone(member) : null,
        ];
        return new(string.Join(' ', sentences.OfType<string>()), needsOperator);
    }

    private static string CureOf(SeedStanding standing, SeedLookups seeds) =>
        standing switch
        {
            SeedStanding.Refusing =>
                "Give all instances the same keys and ClusterName, or stop those that are outdated.",
            SeedStanding.Firewalled =>
                "Open the firewall, or let the Service list the pods that are not ready.",
            SeedStanding.Unknown when seeds.HasFailedTable =>
                "Repair the database, or correct its connection string.",
            _ when seeds.HasOnlyTables => "Let packets pass to those instances.",
            SeedStanding.Unknown =>
                "Correct Seeds or the name server, or start the seed whose name sorts first.",
            SeedStanding.Silent when seeds.CanChange =>
                "Let packets pass to those seeds. If their machine is dead, take it out of the seeds, which in Kubernetes is: kubectl delete node NAME.",
            _ => "Start or reach those seeds, or correct Seeds.",
        };

    /// <summary>Returns null if the member has a table of seeds, because that table shows by itself whether another instance runs.</summary>
    private static string? AdviceIfAlone(HostedMember member) =>
        member.Policy switch
        {
            { IsStrict: true } => "With StrictGuarantees, most seeds must run.",
            { AloneAfter: not null } => "If no other instance runs, turn LeasesWaitForSeeds off.",
            _ when member.Seeds.Lookups.HasTable => null,
            _ =>
                $"If no other instance runs, set Seeds to this member's advertised address{(member.Options.MembersPath is { } path ? $" and delete {path}" : "")}, or restart it with AloneAfter=30s.",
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
