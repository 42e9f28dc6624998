namespace Swim.Host;

/// <summary>
/// R20.11: how the connection of one channel has ended, and the judge's latest verdict on that. <see cref="Closures"/> acts on this state.
/// <list type="bullet">
/// <item>A verdict other than Unknown belongs to the present <see cref="Closure"/>, so a late verdict on an earlier closure is ignored.</item>
/// <item>A closure or a refusal alone does not prove an end, because sidecars and firewalls cause closures and refusals too.</item>
/// <item>An open connection clears all evidence except <see cref="HasStopped"/>, which is final.</item>
/// </list>
/// </summary>
internal sealed class PeerEndState(NodeIdentity process)
{
    private Closure? _checkedAfterLeaving;

    /// <summary>How the other machine closed the last open connection; null if it has not closed it, or if a timeout at this end closed it.</summary>
    public Closure? Closure { get; private set; }

    /// <summary>When the last open connection has ended.</summary>
    public long EndedAt { get; private set; }

    /// <summary>What the <see cref="Judge"/> has found out since the closure.</summary>
    public Fate Verdict { get; private set; }

    /// <summary>Whether the other machine has refused a connection since a connection was last open.</summary>
    public bool WasRefused { get; private set; }

    /// <summary>Whether the other end ended the last handshake after its greeting, as a member does that has reached its MaxConnections.</summary>
    public bool WasTurnedAway { get; private set; }

    /// <summary>Whether the process is known to have stopped, whatever membership says.</summary>
    public bool HasStopped { get; private set; }

    public bool HasEnded => HasStopped || Verdict == Fate.Ended;

    public void ConnectionOpened()
    {
        Closure = null;
        Verdict = Fate.Unknown;
        WasRefused = false;
        WasTurnedAway = false;
    }

    /// <summary>Records that the socket of the open connection has ended. This happens at most once after each <see cref="ConnectionOpened"/>.</summary>
    public void ConnectionEnded(SocketEnd end, long now)
    {
        EndedAt = now;
        var isByPeer = end is SocketEnd.Closed or SocketEnd.Reset;
        Closure = isByPeer ? new Closure(process, end == SocketEnd.Reset) : null;
    }

    public void HandshakeEnded(bool wasTurnedAway) => WasTurnedAway = wasTurnedAway;

    public void Refused() => WasRefused = true;

    public void Stopped() => HasStopped = true;

    /// <summary>Stores a verdict. Returns false, and ignores the verdict, if it belongs to another closure than the present one.</summary>
    public bool TryApplyVerdict(Closure closure, Fate verdict)
    {
        if (closure != Closure)
        {
            return false;
        }

        Verdict = verdict;
        return true;
    }

    /// <summary>Returns the closure to examine for a process that has left, and each closure only once. A refusal then counts as a closure.</summary>
    public Closure? DequeueClosureAfterLeaving()
    {
        if (HasStopped || Verdict != Fate.Unknown)
        {
            return null;
        }

        Closure ??= WasRefused ? new Closure(process, wasReset: false) : null;
        var isNew = Closure != _checkedAfterLeaving;
        _checkedAfterLeaving = Closure;
        return isNew ? Closure : null;
    }
}
