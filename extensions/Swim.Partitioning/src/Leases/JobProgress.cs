using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Core.Leases;

namespace Swim.Partitioning;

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
/// <param name="Run">The latest scheduled run; null if there is none.</param>
/// <param name="Failures">How many runs in a row have failed, at any member.</param>
/// <param name="Crashes">The crashes during the work (R22.16); null if none were counted.</param>
internal sealed record JobProgress(
    long Number,
    long Sequence,
    [property: JsonPropertyName("mark")] string? LastRun,
    LatestRun? Run,
    int Failures,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] CrashRecord? Crashes = null
) : ILeaseProgress;

/// <summary>The JSON of the progress inside an exchange, as in section 17 of the wire format.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(IdentityConverter)]
)]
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
