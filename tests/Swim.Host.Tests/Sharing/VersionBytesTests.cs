namespace Swim.Host.Tests;

/// <summary>
/// The versions of writes (R17.6). Members compare them as plain numbers, so another unit or
/// epoch would let the writes of one release always win.
/// </summary>
public sealed class VersionBytesTests
{
    [Fact]
    public void A_write_has_the_microseconds_since_1970_or_else_the_next_version()
    {
        var cluster = new VirtualCluster();
        var one = cluster.Start();
        cluster.Run(2.5);

        one.SetState("first", 1);
        one.SetState("second", 2);
        one.SetState("second", 3);
        one.Publish("event");

        // That is 2026-01-01 00:00:02.5 UTC.
        Assert.Equal(
            ["first 1767225602500000", "second 1767225602500001", "event 1767225602500002"],
            one.Member.Snapshot.Data.Items.Where(item =>
                    !item.Key.StartsWith("swim:", StringComparison.Ordinal)
                )
                .OrderBy(item => item.Version)
                .Select(item => $"{item.Key} {item.Version}")
        );
    }
}
