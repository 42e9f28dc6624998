using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// Asks the members for their checkups, in which each member tests its links to others and reports its problems. Concurrent callers share one round of
/// questions, and reuse its result for two seconds, because each round makes every member open connections. Safe for threads.
/// </summary>
internal sealed class Doctor(ISwimCluster cluster, TimeProvider clock)
{
    // Limits the members that are asked. The query lists them, and must fit into a datagram so that it reaches a member whose TCP is blocked.
    private const int MaxAsked = 32;

    private static readonly TimeSpan Timeout = Checkup.Duration + TimeSpan.FromSeconds(3);
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Task<DoctorView>? _latest;
    private long _endedAt;

    public Task<DoctorView> ExamineAsync()
    {
        using var scope = _lock.EnterScope();

        if (_latest is null || (_latest.IsCompleted && clock.GetElapsedTime(_endedAt) >= KeptFor))
        {
            _latest = Pool.Run(GatherAsync);
        }

        return _latest;
    }

    private async Task<DoctorView> GatherAsync()
    {
        var before = cluster.Snapshot;

        // Each member tests its links to the members that follow it, so an evenly spaced sample covers the most links.
        List<NodeIdentity> asked = [before.Identity, .. MemberSample.Of(before, MaxAsked - 1)];
        var reports = new Dictionary<NodeIdentity, CheckupReport>();

        try
        {
            byte[] question = [.. BeliefsFormat.EncodeAsked(asked).Span, CheckupReport.AdviceWish];
            var answers = cluster.QueryAsync(QueryAnswering.CheckupQueryName, question, Timeout);

            await foreach (var answer in answers.Take(asked.Count).ConfigureAwait(false))
            {
                if (CheckupReport.Decode(answer.Payload.Span) is { } report)
                {
                    reports[answer.Member] = report;
                }
            }
        }
        catch (Exception exception)
            when (exception is SwimException or ObjectDisposedException or NotSupportedException)
        {
            // The member has left or ended, or speaks the protocol of foca, which has no queries. The verdict then has no reports of other members.
        }

        // This member's hints and advice are read directly, because a report holds only as many as fit into a packet.
        var own = reports.GetValueOrDefault(before.Identity) ?? new(0, [], []);
        reports[before.Identity] = own with
        {
            Findings = Checkup.FindingsOf(cluster.Hints),
            Advice = cluster.FindContext() is { } member
                ? Checkup.AdviceOf(member.Checks.ReadAdvice())
                : own.Advice,
        };
        Volatile.Write(ref _endedAt, clock.GetTimestamp());
        return new DoctorVerdict(cluster.Snapshot, asked, reports, cluster.IsJoining).View();
    }
}
