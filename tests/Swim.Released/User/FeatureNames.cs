namespace Swim.Released.User;

/// <summary>
/// Prints the names that only running features show: their metrics, spans and log categories, and the fields of their pages. The rest
/// of it is in the folder of the first release that has these.
/// </summary>
internal static partial class FeatureNames
{
    public static Task<int> RunAsync()
    {
        var running = Task.FromResult(2);
        Start(ref running);
        return running;
    }

    static partial void Start(ref Task<int> running);
}
