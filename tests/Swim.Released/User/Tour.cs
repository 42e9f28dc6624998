namespace Swim.Released.User;

/// <summary>
/// Uses each public type that programs are built on, and prints what came of it. The output is the same with the libraries of the
/// previous release and with today's.
/// </summary>
internal static class Tour
{
    /// <summary>The setting with which a service runs on loopback without a key, without seeds, and with an open dashboard.</summary>
    public const string Acknowledged = "Swim:AcknowledgedChecks=no-key,no-seeds,open-dashboard";

    private static readonly TimeSpan LimitOfPart = TimeSpan.FromSeconds(60);

    private static readonly Func<CancellationToken, Task>[] Parts =
    [
        RunningMembers.RunAsync,
        Services.RunAsync,
        CacheTour.RunAsync,
        FailoverTour.RunAsync,
        InvalidationTour.RunAsync,
        LibraryTour.RunAsync,
        OptionTour.RunAsync,
        WatchTour.RunAsync,
        WebTour.RunAsync,
        WorkerTour.RunAsync,
    ];

    public static async Task<int> RunAsync()
    {
        ByHand.Run();
        TypeTour.Run();

        foreach (var part in Parts)
        {
            using var deadline = new CancellationTokenSource(LimitOfPart);
            await part(deadline.Token);
        }

        Say("the tour is over", true);
        return 0;
    }

    public static void Say(string what, object? value) => Console.WriteLine($"{what}: {value}");
}
