namespace Swim.Host.Tests;

/// <summary>The summary, the steps and the hints of an explanation. <see cref="CauseTests"/> covers its cause.</summary>
public sealed class ExplanationTests
{
    private static readonly NodeIdentity Observer = At(1);
    private static readonly NodeIdentity Member = At(3, generation: 10);
    private static readonly TimeSpan FiveSeconds = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(4, "10.0.0.3:7946 and 10.0.0.4:7946")]
    [InlineData(5, "10.0.0.3:7946 and 2 others")]
    public void Up_to_four_members_are_named(int count, string end) =>
        Assert.EndsWith(end, EvidenceText.Few(Enumerable.Range(1, count).Select(number => At(number))));

    [Theory]
    [InlineData(1, "the longest time")]
    [InlineData(2, "with 1 of the 2 confirmations")]
    [InlineData(3, "the shortest time")]
    public void The_accuser_does_not_count_as_a_confirmation(int witnesses, string words)
    {
        var expired = Piece(5, EvidenceKind.Expired) with
        {
            Witnesses = [.. Enumerable.Range(10, witnesses).Select(number => At(number))],
            Wanted = 2,
            Allowed = FiveSeconds,
        };

        Assert.Contains(words, EvidenceText.Of(expired, FiveSeconds));
    }

    [Fact]
    public void A_packet_that_arrives_after_the_farewell_is_no_step()
    {
        var explanation = Explain(Piece(0, EvidenceKind.Left), Piece(0.1, EvidenceKind.SpokeWhileDown));

        Assert.Equal(EvidenceKind.Left, Assert.Single(explanation.Steps).Kind);
    }

    [Fact]
    public void The_length_of_a_suspicion_ignores_a_later_one()
    {
        var explanation = Explain(
            Piece(0, EvidenceKind.Suspected),
            Piece(7, EvidenceKind.Expired) with
            {
                Allowed = FiveSeconds,
            },
            Piece(9, EvidenceKind.Suspected)
        );

        Assert.Contains(
            "after 7.0 s",
            explanation.Steps.Single(step => step.Kind == EvidenceKind.Expired).Text
        );
    }

    [Theory]
    [InlineData(0.3, false)]
    [InlineData(0.4, true)]
    public void A_packet_of_the_former_process_is_a_conflict_only_if_it_comes_late(
        double seconds,
        bool isConflict
    )
    {
        var renamed = Piece(0, EvidenceKind.Renamed) with { Member = At(3, generation: 20) };

        var explanation = Explain(renamed, Piece(seconds, EvidenceKind.SpokeAsOlder));

        Assert.Equal(isConflict, explanation.Cause == SwimCause.AddressConflict);
    }

    [Theory]
    [InlineData(6, true)]
    [InlineData(5, false)]
    public void A_crash_names_the_members_that_went_down_within_fifteen_seconds(double seconds, bool isNamed)
    {
        var explanation = Explain(
            Piece(0, EvidenceKind.ProbeFailed),
            Piece(seconds, EvidenceKind.Expired) with
            {
                Member = At(4),
            },
            Piece(20, EvidenceKind.Expired)
        );

        Assert.Equal(SwimCause.Crashed, explanation.Cause);
        Assert.Equal(isNamed, explanation.Summary.Contains("10.0.0.4:7946 went down"));
    }

    [Fact]
    public void An_accuser_that_recovered_long_before_has_no_step_for_that()
    {
        var explanation = Explain(
            Own(0, EvidenceKind.OwnImpairment, Observer),
            Own(1, EvidenceKind.OwnRecovery, Observer),
            Piece(100, EvidenceKind.Suspected),
            Piece(101, EvidenceKind.Refuted)
        );

        Assert.Equal(
            [EvidenceKind.Suspected, EvidenceKind.Refuted],
            explanation.Steps.Select(step => step.Kind)
        );
    }

    [Fact]
    public void A_second_isolation_is_not_ended_by_the_end_of_the_first()
    {
        var explanation = Explain(Isolated(10), Own(20, EvidenceKind.OwnContact, Member), Isolated(65));

        Assert.Contains("no other member has answered it since 00:01:00Z", explanation.Summary);
    }

    [Fact]
    public void An_isolation_that_is_over_does_not_hide_a_later_crash()
    {
        var explanation = Explain(
            Isolated(10),
            Own(20, EvidenceKind.OwnContact, Member),
            Piece(500, EvidenceKind.Expired)
        );

        Assert.Equal(SwimCause.Crashed, explanation.Cause);
    }

    [Fact]
    public void A_refuted_suspicion_is_told_apart_from_a_missed_probe()
    {
        var refuted = Explain(Piece(0, EvidenceKind.Suspected), Piece(1, EvidenceKind.Refuted));
        var missed = Explain(Piece(0, EvidenceKind.ProbeFailed));

        Assert.Contains("refuted the suspicion in time", refuted.Summary);
        Assert.Contains("missed a probe", missed.Summary);
    }

    [Fact]
    public void Only_the_hints_about_the_member_are_shown()
    {
        var about = new SwimHint(SwimHintKind.LostLink, Midnight, Observer, Member.EndPoint, "about it");
        var other = about with { Member = At(4).EndPoint, Text = "about another" };

        Assert.Equal([about], SwimExplanation.Of(Member.EndPoint, [], [other, about]).Hints);
    }

    [Fact]
    public void Long_packets_that_get_lost_on_one_link_only_give_a_hint()
    {
        var one = new VirtualCluster().Start();
        var probes = new List<SwimProbe>();

        for (var round = 0; round < 20; round++)
        {
            probes.Add(new SwimProbe(At(3), Midnight, FiveSeconds, WasIndirect: false, PingBytes: 1100));
            probes.Add(new SwimProbe(At(2), Midnight, FiveSeconds, WasIndirect: false, PingBytes: 100));
            probes.Add(new SwimProbe(At(2), Midnight, FiveSeconds, WasIndirect: true, PingBytes: 1000));
        }

        new LengthHints(one.Parts.Diagnosis.Hints, probes.ToArray).Probed(probes[^1]);

        Assert.StartsWith(
            "Long packets to 10.0.0.2:7946 get lost",
            one.Hint(SwimHintKind.LongPacketsLost)?.Text
        );
    }

    private static SwimExplanation Explain(params SwimEvidence[] evidence) =>
        SwimExplanation.Of(Member.EndPoint, evidence);

    private static SwimEvidence Piece(double seconds, EvidenceKind kind) =>
        new(
            Midnight.AddSeconds(seconds),
            Observer,
            kind,
            Member,
            Member,
            0,
            0,
            [Observer],
            [],
            0,
            default,
            true
        );

    private static SwimEvidence Own(double seconds, EvidenceKind kind, NodeIdentity member) =>
        Piece(seconds, kind) with
        {
            Observer = member,
            Member = member,
            Witnesses = [],
        };

    private static SwimEvidence Isolated(double seconds) =>
        Own(seconds, EvidenceKind.OwnIsolation, Member) with
        {
            Wanted = 2,
            Allowed = FiveSeconds,
        };
}
