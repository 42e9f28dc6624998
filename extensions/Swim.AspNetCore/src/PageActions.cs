using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// The routes of the actions of pages, which only a route of the kind <see cref="RouteKind.Control"/> may call. An action such as a job's run can take hours,
/// and a browser has only six connections to a server. So the page sends <c>Prefer: respond-async</c> (RFC 7240), and polls for the result. Safe for threads.
/// </summary>
internal sealed class PageActions(TimeProvider clock)
{
    public const int MaxPending = 256;

    /// <summary>How long an action is kept while nobody asks for its result. A tab in the background may ask only once a minute.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(5);

    // Most actions end within this time, and then need no second request, which a load balancer might send to another instance.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, Pending> _pending = [];

    /// <summary>Starts an action. Answers with its result, or with 202 and an id if the caller prefers not to wait.</summary>
    public async Task StartAsync(HttpContext context, ISwimCluster cluster)
    {
        var request = context.Request;
        var (page, verb) = ($"{request.RouteValues["name"]}", $"{request.RouteValues["verb"]}");
        var argument = request.Query["argument"].ToString();
        Task<JsonObject> ActAsync(CancellationToken stop) =>
            cluster.GetPages().ActAsync(page, verb, argument, stop);

        if (!request.Headers.GetCommaSeparatedValues("Prefer").Contains("respond-async"))
        {
            await SendResultAsync(context, ActAsync(context.RequestAborted)).ConfigureAwait(false);
            return;
        }

        if (_pending.Count >= MaxPending)
        {
            throw new InvalidOperationException(
                $"{MaxPending} actions are pending. Wait until one has ended."
            );
        }

        var id = $"{Guid.NewGuid():N}";
        var abandoned = new CancellationTokenSource(KeptFor, clock);
        var action = _pending[id] = new(ActAsync(abandoned.Token), abandoned);
        abandoned.Token.Register(() => _pending.TryRemove(id, out _));

        await ((Task)action.Result).WaitAsync(MaxWait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await AnswerAsync(context, id, action).ConfigureAwait(false);
    }

    /// <summary>Answers at once: with the result of an action, with 202 while the action lasts, or with 404 if this dashboard does not have it.</summary>
    public Task PollAsync(HttpContext context)
    {
        var id = $"{context.Request.RouteValues["id"]}";

        return _pending.TryGetValue(id, out var action)
            ? AnswerAsync(context, id, action)
            : Answer.ErrorAsync(context, StatusCodes.Status404NotFound, "this dashboard has no such action");
    }

    private static async Task SendResultAsync(HttpContext context, Task<JsonObject> acting)
    {
        var result = await acting.ConfigureAwait(false);
        await Answer
            .JsonAsync(context, StatusCodes.Status200OK, result, PageJson.Default.JsonObject)
            .ConfigureAwait(false);
    }

    private Task AnswerAsync(HttpContext context, string id, Pending action)
    {
        if (action.Result.IsCompleted)
        {
            _pending.TryRemove(id, out _);
            return SendResultAsync(context, action.Result);
        }

        action.Abandoned.CancelAfter(KeptFor);
        return Answer.JsonAsync(
            context,
            StatusCodes.Status202Accepted,
            new JsonObject { ["id"] = id },
            PageJson.Default.JsonObject
        );
    }

    /// <param name="Abandoned">Ends the action when nobody asks for it. It is never disposed, because requests race with its timer, which ends by itself.</param>
    private sealed record Pending(Task<JsonObject> Result, CancellationTokenSource Abandoned);
}
