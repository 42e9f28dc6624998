namespace Swim.Host.Tests;

/// <summary>A member's answer to the doctor.</summary>
public sealed class CheckupBytesTests
{
    private const string Member = "04 0a000002 1f0a 0000000000000009";

    private const string Hints = $"""
        01 03 01 {Member} 02 // version, members tried, one failure over TCP
        0600 'no-key' 00 0400 'Open' // id, kind, text
        0400 'late' 01 0000
        """;

    private const string Warning = "0b00 'no-affinity' 02 0300 'Hub'";

    private static readonly CheckupReport Report = new(
        Tried: 3,
        [(GoldenBytes.Identity("10.0.0.2:7946#9"), FailedCarriers.Tcp)],
        [new("no-key", IsCause: false, "Open"), new("late", IsCause: true, "")]
    )
    {
        Advice = [new("no-affinity", IsCause: false, "Hub")],
    };

    [Fact]
    public void Warnings_follow_the_hints() =>
        GoldenBytes.AssertEqual($"{Hints} {Warning}", Report.Encode().Span);

    [Fact]
    public void Warnings_are_read_apart_from_hints()
    {
        var read = CheckupReport.Decode(GoldenBytes.Parse($"{Hints} {Warning}"))!;

        Assert.Equal(Report.Failures, read.Failures);
        Assert.Equal(Report.Findings, read.Findings);
        Assert.Equal(Report.Advice, read.Advice);
    }
}
