namespace Swim.Host;

/// <summary>
/// R20.11: the signs that the process at the other end of one channel has ended. <see cref="EndEvidence"/> acts on them.
/// <list type="bullet">
/// <item>A verdict other than Unknown belongs to the present <see cref="Closure"/>, so a late verdict on an earlier closure is ignored.</item>
/// <item>No verdict replaces Heard. Any other verdict may be replaced, because a packet refutes an end.</item>
/// <item>A closure or a refusal alone is no end, because sidecars and firewalls give the same signs.</item>
/// <item>An open connection clears all signs except <see cref="HasStopped"/>, which is final.</item>
/// </list>
/// </summary>
internal sealed class EndSigns(NodeIdentity process)
{
    private Closure? _checkedAfterLeaving;

    /// <summary>How the other machine has closed the last open connection; null if it has not, or a timeout here has.</summary>
    public Closure? Closure { get; private set; }

    /// <summary>What <see cref="EndWatch"/> has found out since the closure.</summary>
    public Fate Verdict { get; private set; }

    /// <summary>Whether the other machine has refused a connection since the last open one.</summary>
    public bool WasRefused { get; private set; }

    /// <summary>Whether the last handshake was ended by the other end after its greeting, as one at its MaxConnections does.</summary>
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

    /// <summary>The socket of the open connection has ended. This happens at most once after each <see cref="ConnectionOpened"/>.</summary>
    public void ConnectionEnded(SocketEnd end)
    {
        var isByPeer = end is SocketEnd.Closed or SocketEnd.Reset;
        Closure = isByPeer ? new Closure(process, end == SocketEnd.Reset) : null;
    }

    public void HandshakeEnded(bool wasTurnedAway) => WasTurnedAway = wasTurnedAway;

    public void Refused() => WasRefused = true;

    public void Stopped() => HasStopped = true;

    /// <summary>Returns false if the verdict is on another closure than the present one.</summary>
    public bool TryApplyVerdict(Closure closure, Fate verdict)
    {
        if (closure != Closure)
        {
            return false;
        }

        // A request that was under way when the process was heard has begun a new inquiry, which does not know of that.
        Verdict = Verdict == Fate.Heard ? Fate.Heard : verdict;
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
