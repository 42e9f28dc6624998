using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Host.Tests;

/// <summary>A handover leaves the host time to log its loss and to dispose the application's services.</summary>
public sealed class HandoverDeadlineTests
{
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(30, 25)]
    [InlineData(6, 5)]
    [InlineData(600, 595)]
    public void R17_8_A_handover_ends_before_the_shutdown_timeout_which_counts_from_the_begin_of_the_stop(
        int timeout,
        int endsAt
    )
    {
        var deadline = Begin(TimeSpan.FromSeconds(timeout))!;
        _clock.Advance(TimeSpan.FromSeconds(endsAt - 1));
        using var source = new CancellationTokenSource();
        using var timer = deadline.Enforce(source, () => TimeSpan.FromSeconds(5));
        Assert.False(source.IsCancellationRequested);

        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(source.IsCancellationRequested);
    }

    [Theory]
    [InlineData(0, 29)]
    [InlineData(2, 27)]
    public void R17_8_A_handover_uses_the_reserve_only_while_it_can_finish_a_second_before_the_timeout(
        int secondsNeeded,
        int endsAt
    )
    {
        using var source = new CancellationTokenSource();
        using var timer = Begin(TimeSpan.FromSeconds(30))!
            .Enforce(source, () => TimeSpan.FromSeconds(secondsNeeded));

        _clock.Advance(TimeSpan.FromSeconds(endsAt - 0.1));
        Assert.False(source.IsCancellationRequested);

        _clock.Advance(TimeSpan.FromSeconds(0.1));
        Assert.True(source.IsCancellationRequested);
    }

    [Fact]
    public void A_host_without_a_timeout_gives_a_handover_none() =>
        Assert.Null(Begin(Timeout.InfiniteTimeSpan));

    private HandoverDeadline? Begin(TimeSpan timeout)
    {
        using var services = new ServiceCollection()
            .Configure<HostOptions>(host => host.ShutdownTimeout = timeout)
            .BuildServiceProvider();
        return HandoverDeadline.Begin(services, _clock);
    }
}
