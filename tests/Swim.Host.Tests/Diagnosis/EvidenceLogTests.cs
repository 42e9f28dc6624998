namespace Swim.Host.Tests;

/// <summary>What a node keeps of what it noticed.</summary>
public sealed class EvidenceLogTests
{
    private readonly EvidenceLog _log = new(TimeProvider.System, _ => { });

    [Fact]
    public void Made_up_members_do_not_push_out_why_a_real_one_went_down()
    {
        Keep(1, hasAnswered: () => true);
        Keep(10 * EvidenceLog.Capacity, hasAnswered: () => false);
        var kept = _log.Read();
        Assert.Equal(EvidenceLog.Capacity, kept.Length);
        Assert.True(kept[0].HasAnswered);
        Assert.Equal((10 * EvidenceLog.Capacity) - 1, kept[^1].Incarnation);
    }

    [Fact]
    public void The_latest_strangers_keep_a_share_when_much_happens_to_real_members()
    {
        Keep(EvidenceLog.Capacity, hasAnswered: () => false);
        Keep(EvidenceLog.Capacity - 1000, hasAnswered: () => true);
        var strangers = _log.Read().Where(piece => !piece.HasAnswered).ToList();
        Assert.Equal(1000, strangers.Count);
        Assert.Equal(EvidenceLog.Capacity - 1, strangers[^1].Incarnation);
    }

    [Fact]
    public void A_full_log_keeps_the_latest_whatever_they_are_about()
    {
        var random = new Random(1);

        Keep(5 * EvidenceLog.Capacity, hasAnswered: () => random.Next(20) > 0);

        Assert.Equal(
            Enumerable.Range(4 * EvidenceLog.Capacity, EvidenceLog.Capacity),
            _log.Read().Select(piece => (int)piece.Incarnation)
        );
    }

    private void Keep(int count, Func<bool> hasAnswered)
    {
        for (var number = 0; number < count; number++)
        {
            _log.Keep(
                new(
                    default,
                    At(1),
                    EvidenceKind.ToldDown,
                    At(3),
                    At(3),
                    (ushort)number,
                    0,
                    [],
                    [],
                    0,
                    default,
                    hasAnswered()
                )
            );
        }
    }
}
