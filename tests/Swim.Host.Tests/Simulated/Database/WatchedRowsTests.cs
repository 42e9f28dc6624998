namespace Swim.Host.Tests.Simulated;

/// <summary>R24.4: what a member concludes from its reads of one row, which it makes once a second.</summary>
public sealed class WatchedRowsTests
{
    private static readonly NodeIdentity Other = new(new(IPAddress.Loopback, 7946), 1);

    private readonly WatchedRows _rows = new(new FakeTimeProvider());
    private int _second;

    [Fact]
    public void R24_4_Only_the_second_renewal_after_a_read_shows_that_its_process_was_quiet_then()
    {
        Assert.Null(Read(5, 5, 6, 6).QuietUntil);
        Assert.Equal(TicksOf(2), Read(7).QuietUntil);
    }

    [Fact]
    public void R24_4_A_row_expires_ten_seconds_after_its_last_change_and_changes_by_that_once()
    {
        Assert.True(Read(5, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6).IsRenewed);
        Assert.Equal(
            new WatchedRow(
                false,
                TicksOf(12),
                TicksOf(9),
                TimeSpan.FromSeconds(11),
                TimeSpan.FromSeconds(12),
                null
            ),
            Read(6, 6)
        );
    }

    [Fact]
    public void R24_4_A_row_that_a_failover_has_set_back_is_read_as_a_new_one() =>
        Assert.Equal(new WatchedRow(false, TicksOf(4), null, default, default, null), Read(5, 6, 7, 6));

    private WatchedRow Read(params long[] renewals)
    {
        foreach (var number in renewals)
        {
            var now = TicksOf(++_second);
            _rows.OnRead([new(Other, number, 0, null)], now, now);
        }

        return _rows.Conclusions![Other];
    }
}
