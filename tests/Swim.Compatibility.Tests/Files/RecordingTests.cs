namespace Swim.Compatibility.Tests.Files;

/// <summary>Recordings of the release replay to their end.</summary>
public sealed class RecordingTests
{
    // What `swim replay --json` of the release says of each recording.
    private static readonly Dictionary<string, JsonElement> Replayed = File.ReadLines(
            ReleasedFiles.PathOf("replayed.jsonl")
        )
        .Select(line => JsonElement.Parse(line))
        .ToDictionary(summary => summary.GetProperty("file").GetString()!);

    public static TheoryData<string> Recordings =>
        [
            .. Directory
                .EnumerateFiles(ReleasedFiles.Folder, "*.swimrec*")
                .Select(path => Path.GetFileName(path)),
        ];

    [Theory]
    [MemberData(nameof(Recordings))]
    public async Task A_recording_of_the_release_replays_with_all_that_the_release_saw_in_it(string name)
    {
        var summary = await ReleasedFiles.OpenAsync("replay", name, "--json");
        Assert.True(summary.GetProperty("ok").GetBoolean());
        AssertHas(Replayed[name], summary, name);
    }

    [Fact]
    public void There_are_recordings_of_a_node_its_parts_a_simulation_and_other_packets() =>
        Assert.Equal(
            [
                "bounded.swimrec",
                "bounded.swimrec.1",
                "foca.swimrec",
                "node.swimrec",
                "signed.swimrec",
                "simulation.swimrec",
            ],
            Recordings.Select(row => row.Data).Order(StringComparer.Ordinal)
        );

    // Later versions may say more, but not less.
    private static void AssertHas(JsonElement expected, JsonElement actual, string where)
    {
        switch (expected.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var property in expected.EnumerateObject())
                {
                    Assert.True(
                        actual.TryGetProperty(property.Name, out var value),
                        $"{where}.{property.Name}"
                    );
                    AssertHas(property.Value, value, $"{where}.{property.Name}");
                }

                break;
            case JsonValueKind.Array:
                Assert.Equal(expected.GetArrayLength(), actual.GetArrayLength());

                for (var index = 0; index < expected.GetArrayLength(); index++)
                {
                    AssertHas(expected[index], actual[index], $"{where}[{index}]");
                }

                break;
            default:
                Assert.True(
                    JsonElement.DeepEquals(expected, actual),
                    $"{where} is {actual}, and was {expected}"
                );
                break;
        }
    }
}
