namespace Swim.Caching.Tests;

/// <summary>The removal for a fill of a HybridCache (R21.9), as the previous release writes and reads it.</summary>
public sealed class FillBytesTests
{
    private const string Message = """
        01 0000f8b4c848de08 // published removals, and the time of day
        00 03000000         // a key of three characters
        7400 6500 6100      // "tea" in UTF-16
        0100 ff             // a detail of one byte, which marks a fill
        """;

    [Fact]
    public void The_detail_of_a_fill_is_only_its_mark()
    {
        ReadOnlySpan<Removal> fills = [new(RemovalKind.Key, "tea", FillWatch.MarkAlone)];
        var newYear = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        GoldenBytes.AssertEqual(Message, CacheMessages.WriteNextBatch(ref fills, newYear));

        var read = Assert.Single(CacheMessages.ReadBatch(GoldenBytes.Parse(Message), out _)!);
        Assert.Equal((RemovalKind.Key, "tea"), (read.Kind, read.Name));
        Assert.Equal([FillWatch.Mark], read.Detail.ToArray());
    }
}
