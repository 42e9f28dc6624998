using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Asks a member which of the listed keys have a worker that has returned. A report cannot say that, because its size must not depend on the number
/// of keys.
/// </summary>
internal static class FinishedKeys
{
    /// <summary>The action of the workers page that answers the question. It has no button.</summary>
    public const string Action = "own-finished";

    // Half of the time in which a page must be built.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns no keys if the member does not answer, or does not know the action.</summary>
    public static async Task<WorkerKey[]> AskAsync(
        ISwimCluster cluster,
        NodeIdentity member,
        WorkerKey[] keys,
        CancellationToken stop
    )
    {
        try
        {
            var question = JsonSerializer.Serialize(keys, WorkerJson.Default.WorkerKeyArray);
            var reply = await cluster
                .GetPages()
                .ActAtAsync(member, WorkersPage.PageName, Action, question, Timeout, stop)
                .ConfigureAwait(false);
            return reply["data"]?["keys"].Deserialize(WorkerJson.Default.WorkerKeyArray) ?? [];
        }
        catch (Exception exception)
            when (exception is ArgumentException or InvalidOperationException or JsonException)
        {
            return [];
        }
    }

    /// <exception cref="ArgumentException">The question is no list of keys.</exception>
    public static PageActionResult Answer(string question, Predicate<WorkerKey> hasFinished)
    {
        WorkerKey[] keys;

        try
        {
            keys = JsonSerializer.Deserialize(question, WorkerJson.Default.WorkerKeyArray) ?? [];
        }
        catch (JsonException exception)
        {
            throw new ArgumentException(
                $"The action {Action} takes a JSON array of names and keys.",
                exception
            );
        }

        var finished = Array.FindAll(keys, key => key is not null && hasFinished(key));
        var data = new JsonObject
        {
            ["keys"] = JsonSerializer.SerializeToNode(finished, WorkerJson.Default.WorkerKeyArray),
        };
        return new PageActionResult(Succeeded: true, "These workers have finished at this member.", data);
    }
}
