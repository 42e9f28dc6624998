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
    private static readonly SeedRow Expired = Other with { IsExpired = true };

    private readonly SeedChoice _choice = new(
        DatabaseSeedProvider.RecoveryTimeOf(SeedDatabaseKind.SqlServer, TimeSpan.FromSeconds(10))
    );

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
        Assert.Equal(188.5, SecondsOfChoice(from: 100));
    }

    [Fact]
    public void An_expired_row_is_no_seed_but_may_be_renewed_soon()
    {
        // A hanging login, SqlClient's blocking period and the wait for the next round can follow each other.
        Assert.InRange(SecondsOfChoice(from: 0, Expired), 15 + 60 + 10.5, 90);
        Assert.Equal("10.0.0.1:7946", Assert.Single(_choice.Chosen).ToString());
    }

    [Fact]
    public void A_new_member_hides_its_row_while_it_waits()
    {
        _choice.Preview(Own, [Expired]);
        Assert.True(_choice.HidesOwnRow);
        Assert.Null(Choose(Own, 0, Expired));
        Assert.True(_choice.HidesOwnRow);

        Assert.Null(Choose(Own, 30, Other));
        Assert.False(_choice.HidesOwnRow);
        Assert.Equal("10.0.0.1:7946 10.0.0.2:7946", Choose(Own, 30.5, Other));
    }

    [Fact]
    public void The_expired_row_of_its_own_earlier_process_is_no_sign_of_an_outage()
    {
        _choice.Preview(Own, [new("10.0.0.1:7946", "a", IsExpired: true)]);
        Assert.Equal(1.5, SecondsOfChoice(from: 0));
    }

    [Fact]
    public void An_expired_row_beside_a_running_instance_delays_nothing()
    {
        SeedRow[] rows = [Other, new("10.0.0.3:7946", "c", IsExpired: true)];
        _choice.Preview(Own, rows);
        Assert.Equal(0, SecondsOfChoice(from: 0, rows));
        Assert.False(_choice.HasRecovered(TimeSpan.FromSeconds(85)));
    }

    [Fact]
    public void After_a_failure_a_list_that_lacks_a_former_seed_is_withheld()
    {
        Choose(Own, 0, Other);
        _choice.Failed();
        Assert.Null(Choose(Own, 100, Expired));
        Assert.True(_choice is { AwaitsRenewals: true, HidesOwnRow: false });
        Assert.NotNull(Choose(Own, 110, Other));

        _choice.Failed();
        Assert.Equal(286.5, SecondsOfChoice(from: 200));
    }

    [Theory]
    [InlineData("10.0.0.2:7946", "b", false)]
    [InlineData("10.0.0.1:7946", "?", false)]
    [InlineData("10.0.0.1:7946", "a", true)]
    public void A_member_that_cannot_read_back_its_row_fails(
        string address,
        string machine,
        bool isExpired
    ) =>
        Assert.Contains(
            "cannot read back",
            Assert
                .Throws<InvalidOperationException>(() =>
                    _choice.Choose(Own, [new(address, machine, isExpired)], TimeSpan.Zero)
                )
                .Message
        );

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

    /// <summary>Reads these rows twice a second, and returns the time of the first choice.</summary>
    private double SecondsOfChoice(double from, params SeedRow[] rows) =>
        Enumerable
            .Range(0, 1000)
            .Select(round => from + (round / 2.0))
            .First(seconds => Choose(Own, seconds, rows) is not null);

    private string? Choose(SeedRegistration own, double seconds, params SeedRow[] rows) =>
        _choice.Choose(
            own,
            [new($"{own.EndPoint}", own.Machine, _choice.HidesOwnRow), .. rows],
            TimeSpan.FromSeconds(seconds)
        )
            is { } seeds
            ? string.Join(' ', seeds)
            : null;
}
