namespace Swim.Host;

/// <summary>Brings calls to the loop, where they wait at the <see cref="CallGate"/>.</summary>
internal static class GatedCalls
{
    /// <param name="gate">Null for a call of Swim, which also runs on a member that waits.</param>
    public static async Task RunAsync(
        this NodeLoop loop,
        CallGate? gate,
        Action call,
        CancellationToken cancellationToken
    )
    {
        if (gate is null)
        {
            await loop.InvokeAsync(call, cancellationToken).ConfigureAwait(false);
            return;
        }

        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await loop.InvokeAsync(() => gate.Enter(Decided, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        await ended.Task.ConfigureAwait(false);

        void Decided(Exception? refusal)
        {
            if (refusal is not null)
            {
                Pool.Guard(ended.SetException, refusal);
                return;
            }

            try
            {
                call();
                Pool.Complete(ended);
            }
            catch (Exception exception)
            {
                Pool.Guard(ended.SetException, exception);
            }
        }
    }
}
