using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Swim.Host;

namespace OwnMerge;

/// <summary>
/// The best score of each player, replicated to all members. A change is published to a topic, which is quick but misses the members that
/// are not there. So each member also pulls the whole state from a random peer, when it has joined and then once in each period.
/// </summary>
internal sealed class HighScores(SwimNode node, TimeSpan pullPeriod) : IMessageHandler
{
    private const string Topic = "scores";

    // A reply has at most 4 MiB, so the state travels in pages.
    private const int PageSize = 5000;
    private const int MaxNameLength = 100;

    private readonly ConcurrentDictionary<string, long> _best = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, long> Best => _best;

    public ValueTask RecordAsync(string player, long points, CancellationToken stop)
    {
        ArgumentException.ThrowIfNullOrEmpty(player);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(player.Length, MaxNameLength);
        Score[] change = [new(player, points)];
        Merge(change);
        return node.Messenger.PublishAsync(Topic, change, ScoreJson.Default.ScoreArray, stop);
    }

    /// <summary>Replicates until the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var subscription = node.Messenger.Subscribe(Topic);

        try
        {
            await Task.WhenAll(subscription.RunAsync(this, stop), KeepPullingAsync(stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The application stops.
        }
    }

    /// <summary>A call asks for the page after a player's name, and any other message is a change.</summary>
    public ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
    {
        if (message.Kind == SwimMessageKind.Call)
        {
            var after = message.ReadJson(ScoreJson.Default.String);
            message.Reply(PageAfter(after), ScoreJson.Default.ScoreArray);
        }
        else
        {
            Merge(message.ReadJson(ScoreJson.Default.ScoreArray) ?? []);
        }

        return ValueTask.CompletedTask;
    }

    // Replace this with your own merge. Its result must not depend on the order of changes, or on how often a change arrives.
    private void Merge(Score[] scores)
    {
        foreach (var (player, points) in scores)
        {
            _best.AddOrUpdate(player, points, (_, known) => Math.Max(known, points));
        }
    }

    private Score[] PageAfter(string? player) =>
        [
            .. _best
                .Where(entry => string.CompareOrdinal(entry.Key, player) > 0)
                .OrderBy(entry => entry.Key, StringComparer.Ordinal)
                .Take(PageSize)
                .Select(entry => new Score(entry.Key, entry.Value)),
        ];

    private async Task KeepPullingAsync(CancellationToken stop)
    {
        await node.WaitWhileJoiningAsync(stop);
        using var period = new PeriodicTimer(pullPeriod);

        do
        {
            var peers = node.Messenger.GetReceivers(Topic).Where(peer => peer != node.Identity).ToList();

            if (peers.Count > 0)
            {
                await PullAsync(peers[Random.Shared.Next(peers.Count)], stop);
            }
        } while (await period.WaitForNextTickAsync(stop));
    }

    private async Task PullAsync(MessageTarget peer, CancellationToken stop)
    {
        try
        {
            var after = "";

            while (await GetPageAsync(peer, after, stop) is [.., var last] page)
            {
                Merge(page);
                after = last.Player;
            }
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            // The peer cannot be reached, or has sent a bad page. The next period chooses a peer again.
            await Console.Error.WriteLineAsync($"A pull of the scores has failed. {error.Message}", stop);
        }
    }

    private Task<Score[]?> GetPageAsync(MessageTarget peer, string after, CancellationToken stop) =>
        node.Messenger.CallAsync(
            peer,
            Topic,
            after,
            ScoreJson.Default.String,
            ScoreJson.Default.ScoreArray,
            TimeSpan.FromSeconds(10),
            stop
        );
}

internal sealed record Score(string Player, long Points);

[JsonSerializable(typeof(Score[]))]
internal sealed partial class ScoreJson : JsonSerializerContext;
