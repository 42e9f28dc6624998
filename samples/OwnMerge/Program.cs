using System.Net;
using OwnMerge;
using Swim.Host;

// Two members write while they are apart, and merge their scores when they meet. A third member joins later.
using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(30));
var options = new SwimNodeOptions { BindEndPoint = new(IPAddress.Loopback, 0) };
List<Task> running = [];

await using var east = SwimNode.Start(options);
await using var west = SwimNode.Start(options);
var atEast = Replicate(east);
var atWest = Replicate(west);
await atEast.RecordAsync("red", 90, stop.Token);
await atEast.RecordAsync("green", 20, stop.Token);
await atWest.RecordAsync("red", 40, stop.Token);
await atWest.RecordAsync("blue", 70, stop.Token);
Print("east alone", atEast);
Print("west alone", atWest);

var seed = SeedAddress.Parse($"{east.Identity.EndPoint}");
await west.JoinAsync([seed], cancellationToken: stop.Token);
await PrintWhenMergedAsync("east merged", atEast);
await PrintWhenMergedAsync("west merged", atWest);

await using var late = SwimNode.Start(options with { Seeds = [seed] });
await PrintWhenMergedAsync("late joiner", Replicate(late));

await stop.CancelAsync();
await Task.WhenAll(running);

HighScores Replicate(SwimNode node)
{
    // Each pull transfers the whole state, so a real service would choose a longer period, such as 30 seconds.
    var scores = new HighScores(node, pullPeriod: TimeSpan.FromSeconds(1));
    running.Add(scores.RunAsync(stop.Token));
    return scores;
}

async Task PrintWhenMergedAsync(string title, HighScores scores)
{
    while (scores.Best.Count < 3 || scores.Best["red"] < 90)
    {
        await Task.Delay(20, stop.Token);
    }

    Print(title, scores);
}

static void Print(string title, HighScores scores)
{
    var entries = scores.Best.Select(entry => $"{entry.Key} {entry.Value}").Order(StringComparer.Ordinal);
    Console.WriteLine($"{title}: {string.Join(", ", entries)}");
}
