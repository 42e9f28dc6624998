namespace Swim.Host.Tests;

/// <summary>Causes that leave nearly the same evidence are told apart.</summary>
public sealed class CauseTests
{
    private static readonly NodeIdentity Self = At(1);

    [Theory]
    [InlineData("0 Renamed 20 10, 0.5 SpokeAsOlder 10 20", SwimCause.AddressConflict)]
    [InlineData("0 SpokeAsOlder 10 20, 0.5 Renamed 21 20", SwimCause.ClockBehind)]
    [InlineData("0 ProbeFailed, 0 Suspected, 0.2 OwnImpairment, 0.5 Refuted", SwimCause.StarvedAccuser)]
    [InlineData("0 ProbeFailed, 0 Suspected, 0.2 OwnRefutation, 0.5 Refuted", SwimCause.SlowAnswers)]
    [InlineData("0 ProbeFailed, 0 Suspected", SwimCause.Suspected)]
    [InlineData("0 Expired, 0.5 Joined elsewhere", SwimCause.Crashed)]
    [InlineData("0 Left, 0.5 Expired elsewhere", SwimCause.Left)]
    [InlineData("0 Expired, 5 SpokeWhileDown", SwimCause.Partition)]
    [InlineData("0 ProbedThroughHelpers, 90 Suspected, 92 Refuted", SwimCause.LostLink)]
    [InlineData("0 ProbedThroughHelpers, 91 Suspected, 92 Refuted", SwimCause.SlowAnswers)]
    [InlineData("0 Suspected, 1 ProbedThroughHelpers", SwimCause.LostLink)]
    [InlineData("0 Expired, 500 Joined, 510 Suspected, 511 Refuted", SwimCause.Paused)]
    [InlineData("0 ToldDown, 1 ProbeFailed, 500 Joined, 510 Suspected, 511 Refuted", SwimCause.Paused)]
    [InlineData("0 Expired, 5 Joined, 500 Suspected, 501 Refuted", SwimCause.SlowAnswers)]
    [InlineData("0 Left, 5 Joined, 10 ToldDown", SwimCause.Crashed)]
    [InlineData("0 SpokeAsOlder, 1 Renamed, 10 Expired", SwimCause.Crashed)]
    [InlineData("0 ProbeFailed, 5 Expired, 10 SpokeWhileDown, 11 Joined", SwimCause.Paused)]
    [InlineData("0 ProbeFailed, 5 Expired, 10 SpokeWhileDown, 12 Joined", SwimCause.WrongAddress)]
    [InlineData("0 OwnImpairment, 100 Suspected, 101 Refuted", SwimCause.StarvedAccuser)]
    [InlineData("0 OwnImpairment, 1 OwnRecovery, 100 Suspected, 101 Refuted", SwimCause.SlowAnswers)]
    [InlineData("0 Suspected, 1 Refuted, 16 OwnPoorHealth", SwimCause.StarvedAccuser)]
    [InlineData("0 Suspected, 1 Refuted, 17 OwnPoorHealth", SwimCause.SlowAnswers)]
    [InlineData("0 OwnImpairment, 1 Suspected", SwimCause.Suspected)]
    public void A_trouble_is_explained_by_its_own_signs_and_not_by_late_news_or_one_that_is_over(
        string story,
        SwimCause cause
    ) => Assert.Equal(cause, Explain(At(3), story).Cause);

    [Theory]
    [InlineData("0 OwnConnectionRefused, 0 OwnSendFailure", SwimCause.Silence)]
    [InlineData("6 OwnConnectionRefused, 0 OwnSendFailure", SwimCause.OthersGone)]
    [InlineData("0 OwnConnectionRefused, 6 OwnSendFailure", SwimCause.Partition)]
    [InlineData("6 OwnConnectionRefused, 6 OwnSendFailure", SwimCause.Partition)]
    public void What_sockets_say_during_a_silence_tells_its_cause(string story, SwimCause cause) =>
        Assert.Equal(cause, Explain(Self, $"{story}, 10 OwnIsolation").Cause);

    [Fact]
    public void A_member_that_is_lost_in_a_roll_call_crashed_when_the_silence_began() =>
        Assert.Contains(
            "at 00:00:05Z, and its machine refused a connection",
            Explain(
                At(3),
                "0 Suspected, 0.5 Refuted, 6 OwnConnectionRefused, 10 OwnIsolation, 10 Expired"
            ).Summary
        );

    private static SwimExplanation Explain(NodeIdentity member, string story) =>
        SwimExplanation.Of(member.EndPoint, story.Split(", ").Select(part => Piece(part.Split(' '))));

    /// <summary>The second and the kind; then two generations of member 3, or that another member noticed it.</summary>
    private static SwimEvidence Piece(string[] words)
    {
        var (time, kind) = (Midnight.AddSeconds(double.Parse(words[0])), Enum.Parse<EvidenceKind>(words[1]));
        var about = kind < EvidenceKind.OwnRefutation ? At(3, 10) : Self;
        var piece = new SwimEvidence(time, Self, kind, about, about, 0, 0, [Self], [], 0, default, false);
        return words[1..] switch
        {
            [_, "elsewhere"] => piece with { Observer = At(2) },
            [_, var now, var before] => piece with
            {
                Member = At(3, ulong.Parse(now)),
                Previous = At(3, ulong.Parse(before)),
            },
            ["OwnIsolation"] => piece with { Witnesses = [], Wanted = 2, Allowed = TimeSpan.FromSeconds(5) },
            ["OwnConnectionRefused" or "OwnSendFailure"] => piece with { Witnesses = [At(3, 10)] },
            _ => piece,
        };
    }
}
