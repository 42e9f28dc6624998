using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Features.Tests;

/// <summary>The lines of a trace of steps, in the form that <c>tla/README.md</c> describes.</summary>
internal sealed class StepTrace(string kind, object constants)
{
    private readonly List<JsonObject> _lines = [];

    /// <summary>Each step that occurs, as in "sender Write".</summary>
    public IEnumerable<string> Steps => _lines.Select(line => $"{line["at"]} {line["op"]}");

    public int Count => _lines.Count;

    /// <summary>Adds a step, of which the model compares nothing until <see cref="Show"/> is called.</summary>
    public void Add(string at, string op, object? argument = null) =>
        _lines.Add(
            new JsonObject
            {
                ["op"] = op,
                ["at"] = at,
                ["argument"] = ToJson(argument ?? 0),
                ["after"] = new JsonObject(),
            }
        );

    /// <summary>Adds the properties of an object to what the model compares after the last step.</summary>
    public void Show(object fields)
    {
        foreach (var (name, value) in ToJson(fields).AsObject())
        {
            _lines[^1]["after"]![name] = value!.DeepClone();
        }
    }

    /// <summary>Writes the trace into a folder of its kind, if the variable SWIM_TRACES names a place for that.</summary>
    public void Save(int randomSeed)
    {
        if (Environment.GetEnvironmentVariable("SWIM_TRACES") is { Length: > 0 } place)
        {
            var folder = Directory.CreateDirectory(Path.Combine(place, kind)).FullName;
            File.WriteAllLines(
                Path.Combine(folder, $"seed-{randomSeed}.trace.jsonl"),
                _lines.Prepend(ToJson(new { kind, constants })).Select(line => line.ToJsonString())
            );
        }
    }

    /// <summary>Serializes a value for comparing states. That happens after each step of the cluster, so this method builds no tree of JSON nodes.</summary>
    public static string ToText(object value) => JsonSerializer.Serialize(value);

    private static JsonNode ToJson(object value) => JsonSerializer.SerializeToNode(value)!;
}
