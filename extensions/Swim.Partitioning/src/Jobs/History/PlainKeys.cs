namespace Swim.Partitioning;

/// <summary>
/// The keys among those of the application under which the previous release keeps the states of a job. That release moves a state to its reserved key as
/// soon as that key has a value. So a job reads the plain keys, writes only the reserved keys, and then removes its states from the plain keys.
/// </summary>
internal static class PlainKeys
{
    public static string OfLastRun(string job) => $"job/{job}";

    public static string OfHistory(string job) => $"run/{job}";

    /// <summary>Removes a job's state from a plain key. A value of the application stays.</summary>
    public static void RemovePlain(
        this IJobEffects effects,
        SwimSnapshot<NodeIdentity> snapshot,
        string key,
        Func<ReadOnlyMemory<byte>, bool> isOfJob
    )
    {
        if (snapshot.TryGetState(key, out var value) && isOfJob(value))
        {
            effects.Remove(key, isOfJob);
        }
    }
}
