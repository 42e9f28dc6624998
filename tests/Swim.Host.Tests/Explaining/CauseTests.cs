using System.Net;

namespace Swim.Host.Tests.Explaining;

/// <summary>Causes that leave nearly the same evidence are told apart.</summary>
public sealed class CauseTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly NodeIdentity Observer = new(IPEndPoint.Parse("10.0.0.1:7946"), 1);

    [Fact]
    public void A_process_that_speaks_on_after_another_one_took_its_place_shares_its_address() =>
        Assert.Equal(
            SwimCause.AddressConflict,
            Explain(
                Noticed(0, EvidenceKind.Renamed, Life(20), Life(10)),
                Noticed(500, EvidenceKind.SpokeAsOlder, Life(10), Life(20))
            )
        );

    [Fact]
    public void A_process_that_no_member_knew_before_started_with_a_clock_behind() =>
        Assert.Equal(
            SwimCause.ClockBehind,
            Explain(
                Noticed(0, EvidenceKind.SpokeAsOlder, Life(10), Life(20)),
                Noticed(500, EvidenceKind.Renamed, Life(21), Life(20))
            )
        );

    /// <summary>An accuser whose timers are late takes answers that came in time for missing ones.</summary>
    [Theory]
    [InlineData(EvidenceKind.OwnImpairment, SwimCause.StarvedAccuser)]
    [InlineData(EvidenceKind.OwnRefutation, SwimCause.SlowAnswers)]
    public void An_accuser_that_ran_late_itself_is_the_cause(EvidenceKind own, SwimCause expected) =>
        Assert.Equal(
            expected,
            Explain(
                Noticed(0, EvidenceKind.ProbeFailed),
                Noticed(0, EvidenceKind.Suspected) with
                {
                    Witnesses = [Observer],
                },
                Noticed(200, own, Observer, Observer),
                Noticed(500, EvidenceKind.Refuted)
            )
        );

    [Fact]
    public void A_member_that_did_not_answer_yet_is_no_slow_one() =>
        Assert.Equal(
            SwimCause.Suspected,
            Explain(Noticed(0, EvidenceKind.ProbeFailed), Noticed(0, EvidenceKind.Suspected))
        );

    [Theory]
    [InlineData(EvidenceKind.Expired, EvidenceKind.Joined, SwimCause.Crashed)]
    [InlineData(EvidenceKind.Left, EvidenceKind.Expired, SwimCause.Left)]
    public void A_member_that_is_behind_with_the_news_changes_no_cause(
        EvidenceKind known,
        EvidenceKind late,
        SwimCause expected
    ) =>
        Assert.Equal(
            expected,
            Explain(
                Noticed(0, known),
                Noticed(500, late) with
                {
                    Observer = new(IPEndPoint.Parse("10.0.0.2:7946"), 1),
                }
            )
        );

    [Fact]
    public void A_member_of_the_first_release_does_not_hear_the_one_that_it_declares_down() =>
        Assert.Equal(
            SwimCause.Crashed,
            Explain(
                Noticed(0, EvidenceKind.ProbeFailed),
                Noticed(5000, EvidenceKind.Expired),
                Noticed(5000, EvidenceKind.SpokeWhileDown)
            )
        );

    [Fact]
    public void A_member_that_is_heard_while_it_is_down_has_not_crashed() =>
        Assert.Equal(
            SwimCause.Partition,
            Explain(Noticed(0, EvidenceKind.Expired), Noticed(5000, EvidenceKind.SpokeWhileDown))
        );

    /// <summary>The silence lasts from second 5 to second 10.</summary>
    [Theory]
    [InlineData(0, 0, SwimCause.Silence)]
    [InlineData(6000, 0, SwimCause.OthersGone)]
    [InlineData(0, 6000, SwimCause.Partition)]
    [InlineData(6000, 6000, SwimCause.Partition)]
    public void What_sockets_say_during_a_silence_tells_its_cause(
        int refusedAt,
        int unsentAt,
        SwimCause expected
    )
    {
        SwimEvidence[] evidence =
        [
            Own(refusedAt, EvidenceKind.OwnConnectionRefused),
            Own(unsentAt, EvidenceKind.OwnSendFailure),
            Isolation,
        ];
        Assert.Equal(expected, SwimExplanation.Of(Observer.EndPoint, evidence).Cause);
    }

    [Fact]
    public void A_member_that_is_lost_in_a_roll_call_crashed_when_the_silence_began()
    {
        SwimEvidence[] evidence =
        [
            Noticed(0, EvidenceKind.Suspected),
            Noticed(500, EvidenceKind.Refuted),
            Own(6000, EvidenceKind.OwnConnectionRefused),
            Isolation,
            Noticed(10_000, EvidenceKind.Expired),
        ];
        Assert.Contains(
            "at 00:00:05Z, and its machine refused a connection",
            SwimExplanation.Of(Life(10).EndPoint, evidence).Summary
        );
    }

    private static SwimCause Explain(params SwimEvidence[] evidence) =>
        SwimExplanation.Of(Life(0).EndPoint, evidence).Cause;

    private static NodeIdentity Life(ulong generation) => new(IPEndPoint.Parse("10.0.0.3:7946"), generation);

    private static SwimEvidence Isolation =>
        Noticed(10_000, EvidenceKind.OwnIsolation, Observer, Observer) with
        {
            Wanted = 2,
            Allowed = TimeSpan.FromSeconds(5),
        };

    private static SwimEvidence Own(int milliseconds, EvidenceKind kind) =>
        Noticed(milliseconds, kind, Observer, Observer) with
        {
            Witnesses = [Life(10)],
        };

    private static SwimEvidence Noticed(int milliseconds, EvidenceKind kind) =>
        Noticed(milliseconds, kind, Life(10), Life(10));

    private static SwimEvidence Noticed(
        int milliseconds,
        EvidenceKind kind,
        NodeIdentity member,
        NodeIdentity previous
    ) =>
        new(
            Start.AddMilliseconds(milliseconds),
            Observer,
            kind,
            member,
            previous,
            0,
            0,
            [],
            [],
            0,
            TimeSpan.Zero,
            false
        );
}
