using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>
/// R28.6: the start of presence. A new instance copies the other instances' entries and then their leavers, and only then answers the application. A
/// leaver is a user who has no connection and waits out the leave delay.
/// </summary>
/// <param name="effects">The effects of the extension.</param>
/// <param name="table">Has the entries of all instances.</param>
/// <param name="peers">Has the copies.</param>
internal sealed class PresenceStart(IExtensionEffects effects, PresenceTable table, PresencePeers peers)
{
    /// <summary>The longest wait while no page arrives.</summary>
    public static readonly TimeSpan MaxStall = TimeSpan.FromSeconds(5);

    /// <summary>The longest wait while pages arrive, which a large table on a busy machine can need.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    // How long to wait without a page before asking for leavers anyway. It is below MaxStall, because a crashed instance never sends its entries.
    private static readonly TimeSpan MaxStallOfCopies = TimeSpan.FromSeconds(3);

    private readonly StartupWait _wait = new(effects, MaxWait);
    private (long Pages, long At)? _progress;
    private int _leaverPages;
    private int? _unanswered;
    private bool _getsAllBatches;
    private bool _hasAskedAfterCopies;

    /// <summary>Whether the start is over, so that the application gets answers. Any thread may read it.</summary>
    public bool IsReady => _wait.IsOver;

    /// <summary>Completes when <see cref="IsReady"/> becomes true. Any thread may call it.</summary>
    public Task WaitAsync() => _wait.WaitAsync();

    public void Advance()
    {
        if (IsReady)
        {
            return;
        }

        // A page can arrive before its sender knows of this instance's subscription, and the batches in between are then missing.
        if (_wait.KnowsPeers && !_getsAllBatches)
        {
            _getsAllBatches = true;
            peers.RestartCopies();
        }

        var now = effects.Now.Ticks;

        if (_progress?.Pages != peers.Pages + _leaverPages)
        {
            _progress = (peers.Pages + _leaverPages, now);
        }

        var stalled = TimeSpan.FromTicks(now - _progress!.Value.At);
        var hasCopies = _getsAllBatches && peers.Incomplete == 0;
        var asksEarly = _unanswered is null && stalled >= MaxStallOfCopies && !effects.View.IsSeeking;

        // A user who leaves between an early answer and a late copy is in neither, so complete copies are always followed by a request.
        if (hasCopies ? !_hasAskedAfterCopies : asksEarly)
        {
            _hasAskedAfterCopies = hasCopies;
            _unanswered = (_unanswered ?? 0) + peers.Identities.Count;

            foreach (var peer in peers.Identities)
            {
                AskForLeavers(peer, default);
            }
        }

        _wait.Advance(isSynchronized: (_unanswered == 0 && hasCopies) || stalled >= MaxStall);
    }

    public void End() => _wait.End();

    private void AskForLeavers(NodeIdentity peer, LeaverPlace after) =>
        effects.Call(peer, PresenceCodec.Write(new LeaverRequest(after)), MaxStall, end =>
            OnReply(peer, end)
        );

    /// <summary>
    /// Adds a page of a peer's leavers, and requests the next page. A page that arrives after the start is ignored, because it could bring back a
    /// user whom the application has seen leave.
    /// </summary>
    private void OnReply(NodeIdentity peer, CallEnd end)
    {
        if (!IsReady && PresenceCodec.Read(end.Reply ?? default) is LeaverPage page)
        {
            Array.ForEach(page.Leavers, table.Inherit);

            if (page.Leavers.Length == PresenceLimits.FrameItems)
            {
                _leaverPages++;
                AskForLeavers(peer, page.Last);
                return;
            }
        }

        _unanswered--;
        Advance();
    }
}
