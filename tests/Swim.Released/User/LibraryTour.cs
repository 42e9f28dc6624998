using System.Net;
using Swim.Host;
using Swim.Partitioning;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Builds its own ownership maps, changes single tags, collects answers, and drains until its work is done.</summary>
internal static class LibraryTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        PlanMove();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { Args = ["Swim:Bind=127.0.0.1:0", "Swim:Tags=zone=eu-1,load=9", Acknowledged] }
        );
        var hasDrained = false;
        builder.Services.AddSwim().AddDrainCondition((_, _) => Task.FromResult(hasDrained = true));
        using var host = builder.Build();
        await host.StartAsync(stop);
        var cluster = host.Services.GetRequiredService<ISwimCluster>();

        var tags = await cluster.ChangeTagsAsync(
            new Dictionary<string, string> { ["role"] = "store" },
            ["load"],
            stop
        );
        Say("the changed tags", string.Join(' ', tags.Keys.Order(StringComparer.Ordinal)));

        var result = await cluster.CollectAnswersAsync("ping", cancellationToken: stop);
        Say("the answers, and the members without one", (result.Answers.Count, result.Unanswered.Count));

        await host.StopAsync(stop);
        Say("the condition of the drain was awaited", hasDrained);
    }

    private static void PlanMove()
    {
        var today = OwnershipMap.Create([Member(1), Member(2), Member(3), Member(4)]);
        var move = new OwnershipChange(today, OwnershipMap.Create([.. today.MemberDetails, Member(5)]));
        Say("the keys with a new copy", Enumerable.Range(0, 1000).Count(key => move.HasMoved($"{key}", 3)));

        static OwnershipMember Member(int number) =>
            new(new NodeIdentity(IPEndPoint.Parse($"10.0.0.{number}:7946"), 1)) { Name = $"store-{number}" };
    }
}
