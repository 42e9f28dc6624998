namespace Swim.Host;

/// <summary>Brings writes of states to the loop, where they wait while the member <see cref="Life.HoldsWrites"/>.</summary>
internal static class StateWrites
{
    /// <summary>A write that has passed the gate is not cancelled any more. Its token then ends the wait for the sync.</summary>
    /// <param name="gate">The gate that a write of the application passes first; null for a write of Swim.</param>
    public static async Task RunAsync(
        NodeLoop loop,
        AssembledMember parts,
        CallGate? gate,
        Action write,
        CancellationToken cancellationToken
    )
    {
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await loop.RunAsync(gate, () => parts.Member.Life.WhenWritable(Write), cancellationToken)
            .ConfigureAwait(false);

        if (!written.Task.IsCompleted)
        {
            using var hurry = cancellationToken.Register(() => loop.Post(parts.Member.Life.ReleaseWrites));
            await Task.WhenAny(written.Task, loop.Completion).ConfigureAwait(false);

            // A loop that failed runs nothing more.
            written.TrySetException(new ObjectDisposedException(nameof(SwimNode)));
        }

        await written.Task.ConfigureAwait(false);

        void Write()
        {
            try
            {
                ObjectDisposedException.ThrowIf(parts.Member.IsStopped, typeof(SwimNode));
                write();
                Pool.Complete(written);
            }
            catch (Exception exception)
            {
                Pool.Guard(written.SetException, exception);
            }
        }
    }
}
