namespace Swim.Compatibility.Tests.Files;

/// <summary>Recordings of each release replay to their end.</summary>
public sealed class RecordingTests
{
    public static TheoryData<string> Versions => [.. Releases.All];

    public static TheoryData<string, string> Recordings => ReleasedFiles.Matching("*.swimrec*");

    [Theory]
    [MemberData(nameof(Recordings))]
    public async Task A_recording_of_the_release_replays_with_all_that_the_release_saw_in_it(
        string version,
        string name
    )
    {
        // What `swim replay --json` of the release says of it.
        var replayed = File.ReadLines(ReleasedFiles.PathOf(version, "replayed.jsonl"))
            .Select(line => JsonElement.Parse(line))
            .Single(line => line.GetProperty("file").GetString() == name);

        var summary = await ReleasedFiles.OpenAsync(version, "replay", name, "--json");
        Assert.True(summary.GetProperty("ok").GetBoolean());
        AssertHas(replayed, summary, name);
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public void There_are_recordings_of_a_node_its_parts_a_simulation_and_other_packets(string version) =>
        Assert.Equal(
            [
                "bounded.swimrec",
                "bounded.swimrec.1",
                "foca.swimrec",
                "node.swimrec",
                "signed.swimrec",
                "simulation.swimrec",
            ],
            Directory
                .EnumerateFiles(ReleasedFiles.FolderOf(version), "*.swimrec*")
                .Select(path => Path.GetFileName(path))
                .Order(StringComparer.Ordinal)
        );

    [Fact]
    public void The_format_9_is_among_the_recordings() =>
        Assert.All(Directory.GetFiles(ReleasedFiles.FolderOf(Releases.V1822), "*.swimrec*"), path =>
            Assert.Equal("SWIMREC\u0009"u8, File.ReadAllBytes(path).AsSpan(0, 8))
        );

    // Later versions may say more, but not less. The tool skips no steps, so it lacks the two fields that count skipped steps and name their rules.
    private static void AssertHas(JsonElement expected, JsonElement actual, string where)
    {
        switch (expected.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (
                    var property in expected
                        .EnumerateObject()
                        .Where(field => field.Name is not ("rules_changed" or "steps_passed_over"))
                )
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
