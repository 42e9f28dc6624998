using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Swim.Web.SignalR;

/// <summary>The invocations whose results the clients of one hub at this instance still owe. Any thread may use it.</summary>
internal sealed class ClientResults
{
    private readonly ConcurrentDictionary<string, Pending> _pending = new(StringComparer.Ordinal);

    /// <summary>Writes an invocation to a client. Returns the client's completion message, or null if the client disconnects first.</summary>
    /// <param name="invocationId">The id in the invocation.</param>
    /// <param name="forms">The serialized invocation, in the client's protocol at least.</param>
    /// <param name="resultType">The type as which SignalR parses the result.</param>
    /// <param name="token">Ends the wait with an <see cref="OperationCanceledException"/>.</param>
    public async Task<CompletionMessage?> InvokeAsync(
        LocalConnection connection,
        string invocationId,
        SerializedMessage[] forms,
        Type resultType,
        CancellationToken token
    )
    {
        var pending = new Pending(connection.Id, resultType);

        if (!_pending.TryAdd(invocationId, pending))
        {
            return CompletionMessage.WithError(invocationId, "Another invocation has the same id.");
        }

        try
        {
            using var aborted = connection.Context.ConnectionAborted.Register(() =>
                pending.Completion.TrySetResult(null)
            );
            _ = connection.Write(new SharedMessage(forms), LocalHub.SizeOf(forms, connection.Protocol) ?? 0);
            return await pending.Completion.Task.WaitAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _pending.TryRemove(invocationId, out _);
        }
    }

    /// <summary>Passes a client's result to the waiting caller. A result for which no caller waits any more is ignored.</summary>
    /// <exception cref="InvalidOperationException">Another client was asked for this result.</exception>
    public void Complete(string connectionId, CompletionMessage completion)
    {
        if (completion.InvocationId is not { } id || !_pending.TryGetValue(id, out var pending))
        {
            return;
        }

        if (pending.ConnectionId != connectionId)
        {
            throw new InvalidOperationException(
                $"Connection '{connectionId}' was not asked for the result '{id}'."
            );
        }

        pending.Completion.TrySetResult(completion);
    }

    public Type? ResultTypeOf(string invocationId) => _pending.GetValueOrDefault(invocationId)?.ResultType;

    private sealed record Pending(string ConnectionId, Type ResultType)
    {
        public TaskCompletionSource<CompletionMessage?> Completion { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
