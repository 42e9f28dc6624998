namespace Swim.Released.User;

/// <summary>
/// Uses each public type that programs are built on, and prints what came of it: the same with the libraries of every release.
/// </summary>
internal static partial class Tour
{
    public static async Task<int> RunAsync()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        ByHand.Run();
        await RunningMembers.RunAsync(deadline.Token);
        await Services.RunAsync(deadline.Token);
        var additions = new List<Func<CancellationToken, Task>>();
        AddNewFeatures(additions);
        AddNewOptions(additions);
        AddWatches(additions);

        foreach (var addition in additions)
        {
            await addition(deadline.Token);
        }

        Say("the tour is over", true);
        return 0;
    }

    public static void Say(string what, object? value) => Console.WriteLine($"{what}: {value}");

    /// <summary>The folder of a release implements this to use the features that came with that release.</summary>
    static partial void AddNewFeatures(List<Func<CancellationToken, Task>> additions);

    /// <summary>A release that takes the tour of the release before it implements this to use its own additions.</summary>
    static partial void AddNewOptions(List<Func<CancellationToken, Task>> additions);

    /// <summary>The release that brought the watches of the shared state implements this to use its own additions.</summary>
    static partial void AddWatches(List<Func<CancellationToken, Task>> additions);
}
