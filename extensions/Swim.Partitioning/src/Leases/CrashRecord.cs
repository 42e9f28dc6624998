using System.Text.Json.Serialization;

namespace Swim.Partitioning;

/// <summary>R22.16: what a holder tells its successors about the crashes during the work of a lease.</summary>
/// <param name="Count">How many holders in a row have ended during the work.</param>
/// <param name="IsOpen">Whether the work is under way, so that the end of this holder's process would count as a further crash.</param>
/// <param name="RetryAt">When the longest wait after the last crash ends; null if there is no wait.</param>
/// <param name="Survivors">How many instances were left after the first of the crashes; null if that is unknown.</param>
/// <param name="Lost">The latest holders that the count includes; null for none.</param>
/// <param name="IsExempt">Whether other work is the likelier cause of a crash during this attempt.</param>
/// <param name="OpenedAt">When the attempt under way began; null if none is, or the count is zero.</param>
internal sealed record CrashRecord(
    int Count,
    bool IsOpen,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? RetryAt = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? Survivors = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] NodeIdentity[]? Lost = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsExempt = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? OpenedAt = null
)
{
    public static readonly CrashRecord None = new(0, IsOpen: false);
}
