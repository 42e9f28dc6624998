using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>R28.9: closes the connections of a user.</summary>
internal sealed class PresenceCloser(
    IExtensionEffects effects,
    OwnEntries own,
    PresencePeers peers,
    PresenceTelemetry telemetry
)
{
    public int CloseHere(string user)
    {
        var closers = own.ClosersOf(user);
        Array.ForEach(closers, close => effects.Begin(() => Run(close), telemetry.Closed));
        return closers.Length;

        static Task Run(Action close)
        {
            close();
            return Task.CompletedTask;
        }
    }

    /// <summary>
    /// Closes a user's connections at all instances, and returns their number. Every instance is called, because an instance may have a connection
    /// that this instance has not heard of yet.
    /// </summary>
    public Task<int> CloseEverywhereAsync(string user)
    {
        var result = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var request = PresenceCodec.Write(new CloseRequest(user));
        var called = peers.Identities.Union(effects.Topic.Receivers).Where(peer => !HasEnded(peer)).ToList();
        var unanswered = called.Count;
        long closed = CloseHere(user);
        IOException? failure = null;
        called.ForEach(peer => effects.Call(peer, request, timeout: null, end => OnReply(peer, end)));
        EndIfAnswered();
        effects.Member.TestHost?.NoteWait(result.Task, "the disconnection of a user", isBrief: true);
        return result.Task;

        void OnReply(NodeIdentity peer, CallEnd end)
        {
            if (PresenceCodec.Read(end.Reply ?? default) is CloseReply reply)
            {
                closed += reply.Connections;
            }
            else if (!HasEnded(peer))
            {
                failure ??= new(
                    $"{effects.View.NameOf(peer)} did not confirm that it has closed the user's connections. {end.Failure?.Message}",
                    end.Failure
                );
            }

            unanswered--;
            EndIfAnswered();
        }

        void EndIfAnswered()
        {
            if (unanswered > 0)
            {
                return;
            }

            if (failure is null)
            {
                Pool.Complete(result, (int)Math.Min(closed, int.MaxValue));
            }
            else
            {
                Pool.Guard(exception => result.TrySetException(exception), failure);
            }
        }
    }

    private bool HasEnded(NodeIdentity peer) => effects.Member.StateOf(peer).HasEnded;
}
