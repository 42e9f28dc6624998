using System.Globalization;
using System.Text;

namespace Swim.Partitioning;

/// <summary>All that was due up to this time is done. It is shared and stored as <c>ran TIME</c> or <c>since TIME</c>.</summary>
/// <param name="Time">When the last run began that came to its end, or else when the schedule began.</param>
/// <param name="HasRun">Which of the two.</param>
internal sealed record RunMark(DateTimeOffset Time, bool HasRun)
{
    /// <summary>The key of the state that has the mark of a job.</summary>
    public static string KeyOf(string job) => JobStates.KeyOf("job", job);

    /// <summary>Returns the mark of a job in the shared state, or null if there is none.</summary>
    public static RunMark? In(SwimSnapshot<NodeIdentity> snapshot, string job) =>
        Parse(Encoding.UTF8.GetString(JobStates.Read(snapshot, "job", job).Span));

    public static RunMark? Parse(string? text) =>
        text?.Trim().Split(' ') is [("ran" or "since") and var word, var time]
        && DateTimeOffset.TryParse(
            time,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var at
        )
        && at > DateTimeOffset.UnixEpoch
            ? new RunMark(at, word == "ran")
            : null;

    public override string ToString() => $"{(HasRun ? "ran" : "since")} {Time.UtcDateTime:O}";
}
