using ZiggyCreatures.Caching.Fusion.Backplane;

namespace Swim.Caching.Adapters.Tests;

/// <summary>The detail of FusionCache's removals, as the previous release writes it.</summary>
public sealed class FusionBytesTests
{
    // The action, the timestamp, the hash of the channel, and the source "web".
    private const string Detail = "01" + "0807060504030201" + "1817161514131211" + "776562";

    [Theory]
    [InlineData(false, Detail)]
    [InlineData(true, Detail + "FF")]
    public void The_detail_ends_with_a_mark_only_for_a_fill(bool isFill, string expected)
    {
        var message = BackplaneMessage.CreateForEntrySet("web", "tea", 0x0102030405060708);

        // The package shows its internals to no suite.
        var write = Type.GetType("Swim.Caching.FusionMessages, Swim.Caching.FusionCache")!
            .GetMethod("Write")!;
        var kind = Enum.Parse(write.GetParameters()[0].ParameterType, "Key");
        var removal = write.Invoke(null, [kind, message, 0x1112131415161718UL, isFill])!;

        var detail = (ReadOnlyMemory<byte>)write.ReturnType.GetProperty("Detail")!.GetValue(removal)!;
        Assert.Equal(expected, Convert.ToHexString(detail.Span));
    }
}
