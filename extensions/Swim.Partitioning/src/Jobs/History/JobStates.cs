namespace Swim.Partitioning;

/// <summary>The keys of the shared states of a job. The kind <c>job</c> is its <see cref="RunMark"/>, and the kind <c>run</c> its <see cref="JobState"/>.</summary>
internal static class JobStates
{
    public static string PrefixOf(string kind) => $"{SharedItem.ReservedPrefix}{kind}/";

    public static string KeyOf(string kind, string job) => PrefixOf(kind) + JobIdentity.HashOf(job);

    /// <summary>Returns a state of a job, which is empty if there is none.</summary>
    public static ReadOnlyMemory<byte> Read(SwimSnapshot<NodeIdentity> snapshot, string kind, string job) =>
        snapshot.TryGetState(KeyOf(kind, job), out var bytes) ? bytes : default;
}
