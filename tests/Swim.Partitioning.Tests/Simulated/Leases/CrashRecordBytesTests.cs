using Swim.Core.Leases;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The <c>crashes</c> of a lease's progress (R22.16), as the previous release writes and reads them.</summary>
public sealed class CrashRecordBytesTests
{
    // A reply with one grant, whose news have only a progress. The length and the JSON of the progress follow.
    private const string Before = "00 00 01  01 01 07 00 01  00 00 00";
    private const string After = "00";

    private static readonly DateTimeOffset NewYear = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Work_without_a_schedule_has_a_null_run_and_an_open_record() =>
        AssertGolden(
            new(Number: 7, Sequence: 2, LastRun: null, Run: null, Failures: 0, new(Count: 1, IsOpen: true)),
            """
            61 '{"number":7,"sequence":2,"mark":null,"run":null,"failures":0,"crashes":{"count":1,"isOpen":true}}'
            """
        );

    [Fact]
    public void A_scheduled_run_that_waits_has_the_time_of_its_next_attempt() =>
        AssertGolden(
            new(
                Number: 7,
                Sequence: 3,
                LastRun: null,
                new(
                    GoldenBytes.Identity("10.0.0.1:7946#1"),
                    NewYear,
                    NewYear,
                    Attempt: 4,
                    IsCatchUp: false,
                    IsOpen: true
                ),
                Failures: 2,
                new(Count: 3, IsOpen: false, RetryAt: NewYear.AddSeconds(40.5))
            ),
            """
            a002
            '{"number":7,"sequence":3,"mark":null,"run":{"member":"10.0.0.1:7946#1",'
            '"scheduledAt":"2026-01-01T00:00:00+00:00","plannedAt":"2026-01-01T00:00:00+00:00",'
            '"attempt":4,"isCatchUp":false,"isOpen":true},"failures":2,'
            '"crashes":{"count":3,"isOpen":false,"retryAt":"2026-01-01T00:00:40.5+00:00"}}'
            """
        );

    [Fact]
    public void A_streak_has_its_survivors_its_lost_holders_and_its_exemption() =>
        AssertGolden(
            new(
                Number: 7,
                Sequence: 4,
                LastRun: null,
                Run: null,
                Failures: 0,
                new(
                    Count: 2,
                    IsOpen: true,
                    Survivors: 3,
                    Lost: [GoldenBytes.Identity("10.0.0.1:7946#1"), GoldenBytes.Identity("10.0.0.2:7946#5")],
                    IsExempt: true
                )
            ),
            """
            ac01
            '{"number":7,"sequence":4,"mark":null,"run":null,"failures":0,"crashes":{"count":2,"isOpen":true,'
            '"survivors":3,"lost":["10.0.0.1:7946#1","10.0.0.2:7946#5"],"isExempt":true}}'
            """
        );

    private static void AssertGolden(JobProgress progress, string progressListing)
    {
        var listing = $"{Before}\n{progressListing}\n{After}";
        News<NodeIdentity> news = new(null, [], [], new(progress), isStopping: false);
        var reply = new ExchangeReply(
            IsRepeated: false,
            Lapsed: [],
            [new(isGranted: true, highestNumber: 7, sinceHolder: null, isRunning: true, news)]
        );

        GoldenBytes.AssertEqual(listing, ExchangeCodec.Write(reply));
        GoldenBytes.AssertEqual(
            listing,
            ExchangeCodec.Write(ExchangeCodec.ReadReply(GoldenBytes.Parse(listing))!)
        );
    }
}
