namespace Swim.Host.Tests;

/// <summary>Which rows of the table become seeds, and when a member may conclude that it is the first.</summary>
public sealed class SeedChoiceTests
{
    private static readonly SeedRegistration Own = new("swim", IPEndPoint.Parse("10.0.0.1:7946"), "a");
    private static readonly SeedRegistration OnLoopback = new(
        "swim",
        IPEndPoint.Parse("127.0.0.1:7946"),
        "a"
    );
    private static readonly SeedRow Other = new("10.0.0.2:7946", "b", IsExpired: false);

    private readonly SeedChoice _choice = new(renewPeriod: TimeSpan.FromSeconds(10));

    [Fact]
    public void The_first_instance_waits_for_those_that_start_with_it()
    {
        Assert.Null(Choose(Own, 0));
        Assert.Null(Choose(Own, 1.4));
        Assert.Equal("10.0.0.1:7946", Choose(Own, 1.5));
    }

    [Fact]
    public void Another_instance_ends_the_wait() =>
        Assert.Equal("10.0.0.1:7946 10.0.0.2:7946", Choose(Own, 0, Other));

    [Fact]
    public void After_a_failure_it_waits_until_the_others_have_had_their_turn_to_renew()
    {
        Assert.Null(Choose(Own, 0));
        _choice.Failed();
        Assert.Null(Choose(Own, 100));
        Assert.Null(Choose(Own, 111));
        Assert.NotNull(Choose(Own, 111.5));
    }

    [Fact]
    public void An_expired_row_is_no_seed_but_may_be_renewed_soon()
    {
        var expired = Other with { IsExpired = true };
        Assert.Null(Choose(Own, 0, expired));
        Assert.Null(Choose(Own, 11, expired));
        Assert.Equal("10.0.0.1:7946", Choose(Own, 11.5, expired));
    }

    [Theory]
    [InlineData("")]
    [InlineData("seed.example.org:7946")]
    [InlineData("0.0.0.0:7946")]
    [InlineData("10.0.0.3:0")]
    [InlineData("127.0.0.1:7000")]
    public void A_row_without_a_usable_address_is_skipped(string address) =>
        Assert.Equal("10.0.0.1:7946 10.0.0.2:7946", Choose(Own, 0, new(address, "a", false), Other));

    [Fact]
    public void A_loopback_address_counts_only_on_its_machine_and_the_later_instance_says_so()
    {
        SeedRow[] rows = [new("127.0.0.1:7001", "a", false), new("[::1]:7002", "b", false)];
        Assert.Equal("127.0.0.1:7946 127.0.0.1:7001", Choose(OnLoopback, 0, rows));
        Assert.Contains("machine b", _choice.Misconfiguration);

        Choose(OnLoopback, 10, rows[0]);
        Assert.Null(_choice.Misconfiguration);

        // Now this instance is the earlier one, and keeps its jobs.
        Choose(OnLoopback, 20, rows);
        Assert.Null(_choice.Misconfiguration);
    }

    private string? Choose(SeedRegistration own, double seconds, params SeedRow[] rows) =>
        _choice.Choose(own, rows, TimeSpan.FromSeconds(seconds)) is { } seeds
            ? string.Join(' ', seeds)
            : null;
}
