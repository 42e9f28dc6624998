using Swim.Core.Leases;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>
/// The calls <c>swim:leases</c>. The types of the step have no equality, so a test writes again what it has read. That shows a field that
/// was read wrongly, because neighbouring fields have different values.
/// </summary>
public sealed class ExchangeBytesTests
{
    private const string ReportBytes = "0807060504030201 f8f7f6f5f4f3f2f1";
    private const string GroupBytes = "0900000000000000 0001000000000000";

    // No electorate, no members that have left or ended, no progress, and the sender is not stopping.
    private const string NoNewsBytes = "00 00 00 00 00";

    private const string NewsBytes = """
        01 ac02 8101                                 // an electorate with its number and change
        02 00 0f '10.0.0.1:7946#1'                   // two voters, each with its index and its text
           01 1f '[fd00::2]:7000#1767225600000000'
        01 01  01 808080808080808040                 // the tiebreaker, which is an index by now, and its witness vote
        01  01 00  00  00                            // the previous voters, without a tiebreaker and a witness vote
        01 02 0f '10.0.0.3:7946#3'                   // those that have left
        02 01 00                                     // those that have ended
        f501                                         // the length of the progress
        '{"number":300,"sequence":4,"mark":"ran 2026-01-01T00:00:00.0000000Z",'
        '"run":{"member":"10.0.0.1:7946#1","scheduledAt":"2026-01-01T00:00:00+00:00",'
        '"plannedAt":"2026-01-01T00:00:01.5+00:00","attempt":2,"isCatchUp":false,"isOpen":true},"failures":5}'
        01                                           // the sender is stopping
        """;

    private static readonly NodeIdentity First = GoldenBytes.Identity("10.0.0.1:7946#1");
    private static readonly NodeIdentity Second = GoldenBytes.Identity("[fd00::2]:7000#1767225600000000");
    private static readonly NodeIdentity Third = GoldenBytes.Identity("10.0.0.3:7946#3");
    private static readonly DateTimeOffset NewYear = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly LeaseId Report = new(Family: 0x0102030405060708, Kind: 0xf1f2f3f4f5f6f7f8);
    private static readonly LeaseId Group = new(Family: 9, Kind: 256);

    private static readonly News<NodeIdentity> NoNews = new(null, [], [], null, isStopping: false);

    private static readonly News<NodeIdentity> News = new(
        new(
            new(
                number: 300,
                change: 129,
                voters: new([First, Second], tiebreaker: new(Second), witnessVote: new(1L << 62)),
                previous: new(new([First], tiebreaker: null, witnessVote: null))
            )
        ),
        left: [Third],
        ended: [Second, First],
        new(
            new JobProgress(
                Number: 300,
                Sequence: 4,
                LastRun: "ran 2026-01-01T00:00:00.0000000Z",
                new(First, NewYear, NewYear.AddSeconds(1.5), Attempt: 2, IsCatchUp: false, IsOpen: true),
                Failures: 5
            )
        ),
        isStopping: true
    );

    [Fact]
    public void An_exchange_has_its_sequence_the_withdrawn_leases_and_requests_of_each_kind() =>
        AssertGolden(
            new Exchange(
                Sequence: 16_384,
                Withdrawn: [Group, Report],
                [
                    (Report, new(RequestKind.Release, 300, 160_000_000, News, new(Third), released: 299)),
                    (Group, new(RequestKind.Poll, 1, 2, NoNews, successor: null, released: 0)),
                    (Group, new(RequestKind.Claim, 3, 4, NoNews, new(First), released: 2)),
                    (Group, new(RequestKind.Renew, long.MaxValue, 5, NoNews, successor: null, released: -1)),
                ]
            ),
            $"""
            01 808001
            02 {GroupBytes} {ReportBytes}
            04
            {ReportBytes} 03 ac02 80d0a54c // lease, kind, number, promise time
            {NewsBytes}
            01 02 ab02                     // successor, released
            {GroupBytes} 00 01 02 {NoNewsBytes} 00 00
            {GroupBytes} 01 03 04 {NoNewsBytes} 01 00 02
            {GroupBytes} 02 ffffffffffffffff7f 05 {NoNewsBytes} 00 ffffffffffffffffff01
            """
        );

    [Fact]
    public void An_exchange_that_only_repeats_the_standing_renewals_has_four_bytes() =>
        AssertGolden(new Exchange(7, [], []), "01 07 00 00");

    [Fact]
    public void A_reply_has_the_lapsed_leases_and_an_optional_reply_to_each_request() =>
        AssertGolden(
            new ExchangeReply(
                IsRepeated: false,
                Lapsed: [Report],
                [
                    new(isGranted: true, highestNumber: 300, new(10_000_000), isRunning: false, News),
                    null,
                    new(isGranted: false, highestNumber: 6, sinceHolder: null, isRunning: true, NoNews),
                ]
            ),
            $"""
            00 01 {ReportBytes}
            03
            01  01 ac02 01 80ade204 00 // granted, highest number, time since a holder, running
            {NewsBytes}
            00
            01  00 06 00 01 {NoNewsBytes}
            """
        );

    [Fact]
    public void A_reply_that_only_confirms_the_standing_renewals_has_three_bytes() =>
        AssertGolden(new ExchangeReply(IsRepeated: true, [], []), "01 00 00");

    [Fact]
    public void The_list_of_leases_is_requested_with_one_byte_and_has_their_ids()
    {
        const string Listing = $"02 {ReportBytes} {GroupBytes}";

        Assert.Equal("swim:leases", LeaseKeeper.TopicName);
        GoldenBytes.AssertEqual("02", ExchangeCodec.ListRequest.Span);
        GoldenBytes.AssertEqual(Listing, ExchangeCodec.WriteList([Report, Group]));
        Assert.Equal([Report, Group], ExchangeCodec.ReadList(GoldenBytes.Parse(Listing))!);
    }

    [Fact]
    public void The_id_that_is_hashed_for_a_digest_has_the_same_bytes_as_in_a_message()
    {
        var bytes = new byte[ExchangeCodec.IdSize];
        ExchangeCodec.Write(bytes, Report);

        GoldenBytes.AssertEqual(ReportBytes, bytes);
    }

    private static void AssertGolden(Exchange exchange, string listing) =>
        AssertGolden(exchange, listing, ExchangeCodec.Write, ExchangeCodec.ReadExchange);

    private static void AssertGolden(ExchangeReply reply, string listing) =>
        AssertGolden(reply, listing, ExchangeCodec.Write, ExchangeCodec.ReadReply);

    /// <summary>The release also ignores bytes after the last field, and later ones may rely on that.</summary>
    private static void AssertGolden<T>(
        T message,
        string listing,
        Func<T, byte[]> write,
        Func<ReadOnlyMemory<byte>, T?> read
    )
        where T : class
    {
        GoldenBytes.AssertEqual(listing, write(message));

        foreach (var received in new[] { listing, $"{listing}\nff" })
        {
            GoldenBytes.AssertEqual(listing, write(Assert.IsType<T>(read(GoldenBytes.Parse(received)))));
        }
    }
}
