namespace Swim.Web.SignalR;

/// <summary>
/// Tracks which version of this instance's routes one peer has confirmed. A round is one call that asks for a confirmation. Only one call is in
/// flight at a time, and all callers that arrive meanwhile share the next call.
/// </summary>
internal sealed class ConfirmationRounds
{
    private List<Action> _waiting = [];
    private List<Action> _round = [];
    private ulong _confirmed;
    private ulong _wanted;
    private bool _isAsking;

    /// <summary>When the oldest unanswered call began; null if the peer has answered the last call.</summary>
    public long? SilentSince { get; set; }

    /// <summary>Whether the peer has confirmed this version or a later version. Any thread may call it.</summary>
    public bool HasConfirmed(ulong version) => version <= Volatile.Read(ref _confirmed);

    /// <summary>Calls back when the peer has confirmed a version. If the call fails, the callback never runs, so the caller needs a timeout.</summary>
    /// <param name="ask">Calls the peer with a version, and later passes true if the peer has confirmed the version or need not confirm it.</param>
    public void Confirm(ulong version, Action confirmed, Action<ulong, Action<bool>> ask)
    {
        _wanted = Math.Max(_wanted, version);
        _waiting.Add(confirmed);
        BeginRound(ask);
    }

    /// <summary>Runs all waiting callbacks, because the peer need not confirm anything any more.</summary>
    public void ReleaseAll()
    {
        List<Action> all = [.. _round, .. _waiting];
        _round = [];
        _waiting = [];
        all.ForEach(confirmed => confirmed());
    }

    private void BeginRound(Action<ulong, Action<bool>> ask)
    {
        if (_isAsking || _waiting.Count == 0)
        {
            return;
        }

        _round = _waiting;
        var version = _wanted;
        _waiting = [];
        _isAsking = true;
        ask(version, EndRound);

        void EndRound(bool isConfirmed)
        {
            var round = _round;
            _round = [];
            _isAsking = false;

            if (isConfirmed)
            {
                Volatile.Write(ref _confirmed, version);
                round.ForEach(confirmed => confirmed());
            }

            BeginRound(ask);
        }
    }
}
