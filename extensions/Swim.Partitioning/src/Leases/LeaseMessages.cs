using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>What a member asks of another.</summary>
internal enum LeaseRequestKind
{
    /// <summary>Asks whether a claim would be granted. The reply promises nothing.</summary>
    Poll,
    Claim,
    Renew,
    Release,
}

/// <summary>The latest scheduled run of a job, as its holder has reported it (R22.6).</summary>
/// <param name="Member">The member at which the run takes place.</param>
/// <param name="ScheduledAt">The scheduled time of the run.</param>
/// <param name="PlannedAt">When the holder decided to begin the run. The run makes up for all scheduled times until then.</param>
/// <param name="Attempt">The number of the attempt, from 1.</param>
/// <param name="IsCatchUp">Whether the run makes up for missed times.</param>
/// <param name="IsOpen">Whether no end of the run has been reported.</param>
internal sealed record LatestRun(
    NodeIdentity Member,
    DateTimeOffset ScheduledAt,
    DateTimeOffset PlannedAt,
    int Attempt,
    bool IsCatchUp,
    bool IsOpen
);

/// <summary>R22.6: how far the schedule of a job is done. Members keep the last report of the latest holder.</summary>
/// <param name="Number">The lease number of the holder that has made the report.</param>
/// <param name="Sequence">Counts the reports of that holder.</param>
/// <param name="LastRun">The last run that has succeeded, in the form of the last-run file.</param>
/// <param name="Run">The latest scheduled run; null if there is none. Earlier releases cannot read a report without a run.</param>
/// <param name="Failures">How many runs in a row have failed, at any member.</param>
/// <param name="Crashes">The crashes during the work (R22.16); null from a member of an earlier release.</param>
internal sealed record JobProgress(
    long Number,
    long Sequence,
    [property: JsonPropertyName("mark")] string? LastRun,
    LatestRun? Run,
    int Failures,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] CrashRecord? Crashes = null
) : ILeaseProgress;

/// <summary>The JSON of a <see cref="LeaseVoters{Id}"/>.</summary>
internal sealed record VotersJson(NodeIdentity[] Members, NodeIdentity? Tiebreaker);

/// <summary>The JSON of a <see cref="LeaseElectorate{Id}"/>.</summary>
internal sealed record ElectorateJson(long Number, int Change, VotersJson Voters, VotersJson? Previous);

/// <summary>What each request and each reply tells the other member.</summary>
/// <param name="Electorate">The newest electorate that the sender knows.</param>
/// <param name="Left">The voters that have left the cluster.</param>
/// <param name="Ended">The voters whose processes have ended.</param>
/// <param name="Progress">The progress of the job.</param>
/// <param name="IsStopping">Whether the sender no longer runs the job, although it still votes.</param>
internal sealed record LeaseNews(
    ElectorateJson? Electorate,
    NodeIdentity[] Left,
    NodeIdentity[] Ended,
    JobProgress? Progress,
    bool IsStopping
);

/// <summary>A request about a lease.</summary>
/// <param name="Kind">What is asked.</param>
/// <param name="Number">The number that is claimed, renewed or released.</param>
/// <param name="PromiseTime">How long a grant binds the receiver.</param>
/// <param name="News">What the sender knows.</param>
/// <param name="Successor">For a release, the member that is to claim the lease.</param>
/// <param name="Released">The number of the last lease that the sender knows to be released.</param>
internal sealed record LeaseRequest(
    LeaseRequestKind Kind,
    long Number,
    TimeSpan PromiseTime,
    LeaseNews News,
    NodeIdentity? Successor,
    long Released
);

/// <summary>The reply to a request about a lease.</summary>
/// <param name="IsGranted">Whether the request is granted, or for a poll whether a claim would be.</param>
/// <param name="HighestNumber">The highest number that the sender has heard of.</param>
/// <param name="SinceHolder">How long ago the sender last heard a holder; null if it never has.</param>
/// <param name="IsRunning">Whether a run of the job is under way at the sender.</param>
/// <param name="News">What the sender knows.</param>
internal sealed record LeaseReply(
    bool IsGranted,
    long HighestNumber,
    TimeSpan? SinceHolder,
    bool IsRunning,
    LeaseNews News
);

/// <summary>The JSON of section 17 of the wire format.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(IdentityConverter)]
)]
[JsonSerializable(typeof(LeaseRequest))]
[JsonSerializable(typeof(LeaseReply))]
[JsonSerializable(typeof(JobProgress))]
internal sealed partial class LeaseJson : JsonSerializerContext
{
    /// <summary>Returns null if the bytes are too many, or are no such JSON.</summary>
    public static T? Read<T>(ReadOnlySpan<byte> bytes, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return bytes.Length is > 0 and <= SharedItem.MaxLength
                ? JsonSerializer.Deserialize(bytes, type)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>Writes an identity as its text, such as <c>10.0.0.1:7946#1767225600000000</c>.</summary>
internal sealed class IdentityConverter : JsonConverter<NodeIdentity>
{
    public override NodeIdentity Read(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) => NodeIdentity.TryParse(reader.GetString(), out var identity) ? identity : throw new JsonException();

    public override void Write(Utf8JsonWriter writer, NodeIdentity value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
