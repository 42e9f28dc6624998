namespace Swim.Released.User;

/// <summary>
/// Uses each public type that programs are built on, and prints what came of it: the same with the libraries of every release.
/// </summary>
internal static class Tour
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The parts that use what a release has added, by their names. Each is in the folder of its release and registers itself, because
    /// the program of an earlier release is compiled without it.
    /// </summary>
    public static SortedDictionary<string, Func<CancellationToken, Task>> Additions { get; } = [];

    public static async Task<int> RunAsync()
    {
        using var deadline = new CancellationTokenSource(Limit);
        ByHand.Run();
        await RunningMembers.RunAsync(deadline.Token);
        await Services.RunAsync(deadline.Token);

        foreach (var name in Additions.Keys)
        {
            await RunAdditionAsync(name);
        }

        Say("the tour is over", true);
        return 0;
    }

    public static async Task RunAdditionAsync(string name)
    {
        using var deadline = new CancellationTokenSource(Limit);
        await Additions[name](deadline.Token);
    }

    public static void Say(string what, object? value) => Console.WriteLine($"{what}: {value}");
}
