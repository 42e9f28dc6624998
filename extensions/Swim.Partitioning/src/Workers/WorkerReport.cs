using System.Text.Json.Serialization;

namespace Swim.Partitioning;

/// <summary>A key whose worker has a problem.</summary>
/// <param name="Status">One of the constants.</param>
/// <param name="Failures">How often the worker has failed in a row.</param>
/// <param name="Error">Its last error.</param>
internal sealed record KeyNote(string Key, string Status, int Failures, string? Error)
{
    public const string Failing = "failing";
    public const string Stuck = "stuck";
}

/// <summary>A key of the workers with that name.</summary>
internal sealed record WorkerKey(string Name, string Key);

/// <summary>What one member tells the dashboard about one kind of workers. Its size does not depend on the number of keys.</summary>
/// <param name="Name">The name of the workers.</param>
/// <param name="Keys">The number of keys that the member has read.</param>
/// <param name="Digest">Their digest, once all members must have read the same; otherwise null.</param>
/// <param name="Groups">The groups that are at this member.</param>
/// <param name="Held">The keys that are at this member.</param>
/// <param name="Running">The workers that run here.</param>
/// <param name="Failing">The workers that have failed lately, or ignore their cancellation.</param>
/// <param name="Finished">The workers that have returned.</param>
/// <param name="Notes">The first of the failing ones.</param>
/// <param name="Trouble">A problem that concerns no single key.</param>
internal sealed record WorkerReport(
    string Name,
    int Keys,
    string? Digest,
    int Groups,
    int Held,
    int Running,
    int Failing,
    int Finished,
    KeyNote[] Notes,
    string? Trouble
)
{
    public const int MaxNotes = 10;

    public static WorkerReport Of(string name, KeyReader reader, KeyGroup[] groups, string? trouble)
    {
        var notes = groups
            .SelectMany(group => group.Workers.Stuck)
            .Concat(groups.SelectMany(group => group.Workers.Failing));

        return new(
            name,
            reader.Keys?.Count ?? 0,
            reader.IsSteady ? $"{reader.Keys!.Digest:x16}" : null,
            groups.Count(group => group.IsHeld),
            groups.Where(group => group.IsHeld).Sum(group => group.Keys.Count),
            groups.Sum(group => group.Workers.Running),
            groups.Sum(group => group.Workers.Stuck.Length + group.Workers.Failing.Length),
            groups.Sum(group => group.Workers.Finished.Count),
            [.. notes.Take(MaxNotes)],
            trouble
        );
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(WorkerReport[]))]
[JsonSerializable(typeof(WorkerKey[]))]
internal sealed partial class WorkerJson : JsonSerializerContext;
