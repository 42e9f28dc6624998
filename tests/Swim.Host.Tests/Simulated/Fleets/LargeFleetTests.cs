using System.Globalization;
using System.Text.Json;

namespace Swim.Host.Tests.Simulated;

/// <summary>The changes of an ordinary fleet among 60 whole members, or as many as SWIM_MEMBERS says. It prints a line of JSON for each.</summary>
[Trait("Tier", "Long")]
public sealed class LargeFleetTests
{
    private static readonly int Size = int.Parse(
        Environment.GetEnvironmentVariable("SWIM_MEMBERS") ?? "60",
        CultureInfo.InvariantCulture
    );

    [Fact]
    public void No_running_member_is_declared_down_and_no_stop_is_a_failure() => RandomRuns.Play(1, 1, Play);

    private static void Play(int randomSeed)
    {
        var fleet = new LargeFleet(randomSeed);
        List<FleetChange> changes = [];

        Measure("mass start", () => fleet.Start(Size, seconds: 10));
        Measure("rolling deployment", () => Deploy(fleet, Size / 10, seconds: 30));
        Query(fleet, Measure);
        Rotate(fleet, Measure);
        Measure("healed partition", () => fleet.Split(Size / 3, seconds: 60));
        Measure("loss of a third", () => fleet.Take(Size / 3).ForEach(one => one.Crash()));
        Measure("replacement of that third", () => fleet.Start(Size / 3, seconds: 10));
        Measure("half leave at once", () => fleet.Take(Size / 2).ForEach(one => one.Process.Stop()));

        Assert.All(changes, change => Assert.Equal((0, 0), (change.FalseDowns, change.FailedStops)));

        void Measure(string name, Action change, Func<bool>? isOver = null)
        {
            changes.Add(fleet.Measure(name, change, isOver ?? (() => fleet.IsComplete)));
            TestContext.Current.TestOutputHelper?.WriteLine(
                JsonSerializer.Serialize(changes[^1], JsonSerializerOptions.Web)
            );
        }
    }

    private static void Deploy(LargeFleet fleet, int count, double seconds)
    {
        for (var replaced = 0; replaced < count; replaced++)
        {
            fleet.Take(1)[0].Process.Stop();
            fleet.Start(1, seconds / count);
        }
    }

    private static void Query(LargeFleet fleet, Action<string, Action, Func<bool>> measure)
    {
        List<QueryAnswer?> answers = [];
        measure(
            "query to all",
            () => answers = fleet.Serving[^1].Ask("load", seconds: 30),
            () => answers is [.., null]
        );
        Assert.Equal(Size, answers.Count(one => one is not null));
    }

    private static void Rotate(LargeFleet fleet, Action<string, Action, Func<bool>> measure)
    {
        SwimKey? key = null;
        measure(
            "key rotation",
            () => key = fleet.Rotate(),
            () => fleet.Serving.TrueForAll(one => one.HasOnly(key!))
        );
    }
}
