using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// Asks the members for their checkups, in which each member tests its links to others and reports its problems. Concurrent callers share one round of
/// questions, and rounds are two seconds apart, because each round makes every member open connections. Safe for threads.
/// </summary>
internal sealed class Doctor(ISwimCluster cluster, TimeProvider clock)
{
    // Limits the members that are asked. The query lists them, and must fit into a datagram so that it reaches a member whose TCP is blocked.
    private const int MaxAsked = 32;

    private static readonly TimeSpan Timeout = Checkup.Duration + TimeSpan.FromSeconds(3);

    // The time between two rounds of questions, which limits the load that readers of the dashboard can cause.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private static readonly CheckupReport HttpUntested = new(0, [], [])
    {
        Advice =
        [
            new(
                "http-untested",
                IsCause: false,
                "Such a member forwards requests, but has not answered the call to test the HTTP ports of the other instances. Ask again, or ask the dashboard of that member."
            ),
        ],
    };

    private readonly Lock _lock = new();
    private Task<DoctorView>? _latest;
    private long _endedAt;

    /// <summary>Returns the verdict of a round that has not ended yet, because an earlier verdict could call a link open that is blocked by now.</summary>
    public Task<DoctorView> ExamineAsync()
    {
        using var scope = _lock.EnterScope();

        if (_latest is null || _latest.IsCompleted)
        {
            var left = _latest is null ? TimeSpan.Zero : Pause - clock.GetElapsedTime(_endedAt);
            var pause = left > TimeSpan.Zero ? Task.Delay(left, clock) : Task.CompletedTask;
            _latest = Pool.Run(async () =>
            {
                await pause.ConfigureAwait(false);
                return await GatherAsync().ConfigureAwait(false);
            });
        }

        return _latest;
    }

    private async Task<DoctorView> GatherAsync()
    {
        var before = cluster.Snapshot;

        // Each member tests its links to the members that follow it, so an evenly spaced sample covers the most links.
        List<NodeIdentity> asked = [before.Identity, .. MemberSample.Of(before, MaxAsked - 1)];
        var reports = new Dictionary<NodeIdentity, CheckupReport>();
        var testingHttp = Task.WhenAll(asked.Select(member => TestHttpAsync(before, member)));
        var gathering = new BeliefGathering(cluster, clock).ReadAsync(null, CancellationToken.None);

        try
        {
            var question = BeliefsFormat.EncodeAsked(asked);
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

        foreach (var (reporter, http) in asked.Zip(await testingHttp.ConfigureAwait(false)))
        {
            if (http is not null && reports.TryGetValue(reporter, out var report))
            {
                reports[reporter] = report with
                {
                    Tried = report.Tried + http.Tried,
                    Findings = [.. report.Findings, .. http.Findings],
                    Advice = [.. report.Advice, .. http.Advice],
                };
            }
        }

        var missed = MissedMembers.Of(await gathering.ConfigureAwait(false), cluster.Snapshot);
        Volatile.Write(ref _endedAt, clock.GetTimestamp());
        return new DoctorVerdict(cluster.Snapshot, asked, reports, cluster.IsJoining)
        {
            Missed = [.. missed],
        }.View();
    }

    /// <summary>Has a member test the HTTP ports to which it forwards requests. Returns null if the member does not offer that test.</summary>
    private async Task<CheckupReport?> TestHttpAsync(SwimSnapshot<NodeIdentity> snapshot, NodeIdentity member)
    {
        if (!snapshot.GetMetadata(member).Offer.Subscriptions.ContainsKey(Checkup.HttpCallName))
        {
            return null;
        }

        if (cluster.FindWrappedContext() is not { Options.HasMessages: true } own)
        {
            return HttpUntested;
        }

        try
        {
            var reply = await own.CallAsync(
                    member,
                    Checkup.HttpCallName,
                    default,
                    Timeout,
                    CancellationToken.None
                )
                .ConfigureAwait(false);
            return CheckupReport.Decode(reply.Span) ?? HttpUntested;
        }
        catch (Exception exception)
            when (exception is SwimMessageException or SwimException or ObjectDisposedException)
        {
            return HttpUntested;
        }
    }
}
