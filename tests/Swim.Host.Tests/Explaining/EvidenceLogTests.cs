using System.Net;

namespace Swim.Host.Tests.Explaining;

/// <summary>What a node keeps of what it noticed.</summary>
public sealed class EvidenceLogTests
{
    private readonly EvidenceLog _log = new(TimeProvider.System, _ => { });

    [Fact]
    public void Made_up_members_do_not_push_out_why_a_real_one_went_down()
    {
        var crash = Down(0, hasAnswered: true);
        _log.Keep(crash);

        for (var number = 1; number <= 10 * EvidenceLog.Capacity; number++)
        {
            _log.Keep(Down(number, hasAnswered: false));
        }

        var kept = _log.Read();
        Assert.Equal(EvidenceLog.Capacity, kept.Length);
        Assert.Same(crash, kept[0]);
        Assert.Equal(10 * EvidenceLog.Capacity, kept[^1].Incarnation);
    }

    [Fact]
    public void The_latest_strangers_keep_a_share_when_much_happens_to_real_members()
    {
        for (var number = 0; number < EvidenceLog.Capacity; number++)
        {
            _log.Keep(Down(number, hasAnswered: false));
        }

        for (var number = 0; number < EvidenceLog.Capacity - 1000; number++)
        {
            _log.Keep(Down(number, hasAnswered: true));
        }

        var strangers = _log.Read().Where(piece => !piece.HasAnswered).ToList();
        Assert.Equal(1000, strangers.Count);
        Assert.Equal(EvidenceLog.Capacity - 1, strangers[^1].Incarnation);
    }

    [Fact]
    public void A_full_log_keeps_the_latest_whatever_they_are_about()
    {
        var random = new Random(1);

        for (var number = 0; number < 5 * EvidenceLog.Capacity; number++)
        {
            _log.Keep(Down(number, hasAnswered: random.Next(20) > 0));
        }

        Assert.Equal(
            Enumerable.Range(4 * EvidenceLog.Capacity, EvidenceLog.Capacity),
            _log.Read().Select(piece => (int)piece.Incarnation)
        );
    }

    private static SwimEvidence Down(int number, bool hasAnswered)
    {
        var member = new NodeIdentity(IPEndPoint.Parse("10.0.0.3:7946"), 1);
        return new SwimEvidence(
            DateTimeOffset.UnixEpoch,
            member,
            EvidenceKind.ToldDown,
            member,
            member,
            (ushort)number,
            0,
            [],
            [],
            0,
            TimeSpan.Zero,
            hasAnswered
        );
    }
}
