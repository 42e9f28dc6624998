using Microsoft.Extensions.Time.Testing;

namespace Swim.Host.Tests;

public sealed class StopDeadlineTests
{
    [Theory]
    [InlineData(500, 1500)]
    [InlineData(1950, 200)]
    [InlineData(9000, 200)]
    public void A_deadline_is_extended_only_if_less_than_the_least_time_remains(int passed, int remaining)
    {
        var clock = new FakeTimeProvider();
        using var deadline = new StopDeadline(clock, TimeSpan.FromSeconds(2));
        clock.Advance(TimeSpan.FromMilliseconds(passed));

        deadline.Ensure(TimeSpan.FromMilliseconds(200));

        clock.Advance(TimeSpan.FromMilliseconds(remaining - 1));
        Assert.False(deadline.Token.IsCancellationRequested);
        clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(deadline.Token.IsCancellationRequested);
    }
}
