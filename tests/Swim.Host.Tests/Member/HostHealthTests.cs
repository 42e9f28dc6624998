namespace Swim.Host.Tests;

/// <summary>R14.4: when the process of a node counts as late, and when it keeps up again.</summary>
public sealed class HostHealthTests
{
    private const long Never = MemberClock.Never;
    private static readonly SwimConfig Config = SwimConfig.Lan();
    private readonly HostHealth _health = new(Config);

    /// <summary>The numbers say by how many ticks each took longer than an answer to a ping may.</summary>
    [Theory]
    [InlineData(0, 0, 0, 0, "")]
    [InlineData(1, 0, 0, 0, "LateTimer")]
    [InlineData(1, 1, 0, 0, "LateLoop")]
    [InlineData(1, 1, 0, 1, "ReceiveQueue")]
    [InlineData(1, 1, 1, 1, "GarbageCollection")]
    public void The_most_specific_sign_is_told(int timer, int loop, int collections, int dropped, string sign)
    {
        // The process may have run for long before the node.
        var earlier = TimeSpan.FromHours(1);
        Assert.False(_health.Look(0, Never, Never, earlier, 0));
        var collected = earlier + Config.ProbeRtt + TimeSpan.FromTicks(collections);
        Assert.Equal(sign != "", _health.Look(Config.ProbeRtt.Ticks, -timer, -loop, collected, dropped));
        Assert.Equal(sign, $"{_health.Impairment}");
    }

    [Fact]
    public void R14_4_compilation_is_a_sign_of_its_own_and_hides_no_later_starvation()
    {
        var delay = 2 * Config.ProbeRtt;
        Assert.True(_health.Look(delay.Ticks, due: 0, woken: 0, default, 0, compiled: delay));
        Assert.False(_health.Look(2 * delay.Ticks, due: 0, Never, default, 0, compiled: 2 * delay));
        Assert.False(
            _health.Look(2 * delay.Ticks, due: 2 * delay.Ticks, Never, default, 0, compiled: 2 * delay)
        );
        Assert.Equal(HostSign.Compilation, _health.Impairment);

        Assert.True(
            _health.Look(3 * delay.Ticks, due: 2 * delay.Ticks, Never, default, 0, compiled: 2 * delay)
        );
        Assert.Equal((HostSign.LateTimer, delay), (_health.Impairment, _health.Delay));
    }

    [Fact]
    public void A_process_keeps_up_again_after_a_probe_period_without_a_sign()
    {
        var period = Config.ProbePeriod.Ticks;
        (long At, int Dropped)[] looks = [(0, 1), (5, 2), (period + 4, 2), (period + 5, 2), (period + 6, 2)];
        Assert.Equal(
            [true, false, false, true, false],
            looks.Select(look => _health.Look(look.At, Never, Never, default, look.Dropped)).ToList()
        );
    }
}
