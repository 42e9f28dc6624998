namespace Swim.Released.Mixed;

/// <summary>A service with a scheduled job. The rest of it is in the folder of each release that has schedules.</summary>
internal static partial class ReportService
{
    public static Task<int> RunAsync(string[] arguments)
    {
        var running = Task.FromResult(2);
        Start(arguments, ref running);
        return running;
    }

    static partial void Start(string[] arguments, ref Task<int> running);
}
