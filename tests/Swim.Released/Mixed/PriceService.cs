namespace Swim.Released.Mixed;

/// <summary>A service that caches prices. The rest of it is in the folder of each release that has caches.</summary>
internal static partial class PriceService
{
    public static Task<int> RunAsync(string[] arguments)
    {
        var running = Task.FromResult(2);
        Start(arguments, ref running);
        return running;
    }

    static partial void Start(string[] arguments, ref Task<int> running);
}
