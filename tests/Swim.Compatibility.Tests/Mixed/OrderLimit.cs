namespace Swim.Compatibility.Tests.Mixed;

/// <summary>Takes permits of the shop's rate limit, whose window outlasts a test, and counts those that any instance has granted.</summary>
internal sealed class OrderLimit
{
    /// <summary>The permits of each key. With so few permits an instance prefetches none, so no permit is lost when an instance stops.</summary>
    public const int Permits = 24;

    // The number of keys, which is high enough that each instance owns some.
    private const int Keys = 64;

    private static readonly string Command = $"order {string.Join(' ', Enumerable.Range(0, Keys))}";

    private readonly int[] _granted = new int[Keys];

    /// <summary>Asks an instance for one permit of each key.</summary>
    public async Task TakeAsync(Shop shop)
    {
        var answers = (await shop.Process.AskAsync(Command)).Deserialize<bool[]>()!;

        for (var key = 0; key < Keys; key++)
        {
            _granted[key] += answers[key] ? 1 : 0;
        }
    }

    /// <summary>
    /// Uses the limit at a new instance, and waits until that instance counts keys, because only an owner can take over the counts of another.
    /// </summary>
    public async Task BeginAtAsync(Shop shop)
    {
        await TakeAsync(shop);
        await shop.UntilRowsAsync(
            "limits",
            rows => rows.Any(row => shop.IsMemberOf(row) && row.GetProperty("keys").GetDouble() > 0),
            "it counts keys"
        );
    }

    /// <summary>Takes all remaining permits at these instances in turn. A lost count makes the sum too high, and a doubled one too low.</summary>
    public async Task AssertExactAsync(IReadOnlyList<Shop> shops)
    {
        Assert.All(_granted, granted => Assert.InRange(granted, 1, Permits - 1));

        for (var round = 0; round <= Permits; round++)
        {
            await TakeAsync(shops[round % shops.Count]);
        }

        Assert.Equal(Enumerable.Repeat(Permits, Keys), _granted);
    }
}
