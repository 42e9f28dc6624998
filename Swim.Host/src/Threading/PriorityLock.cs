namespace Swim.Host;

/// <summary>
/// The reentrant lock of an extension, at which its worker and its timer have priority. A <see cref="Lock"/> lets running threads pass a waiting one for
/// 100 ms, so busy callers could keep the extension from answering other members for that long. While a thread with priority waits here, new callers
/// wait behind it.
/// </summary>
internal sealed class PriorityLock
{
    private readonly Lock _turn = new();
    private readonly Lock _queue = new();
    private volatile bool _isPriorityWaiting;

    public void Enter()
    {
        if (_isPriorityWaiting && !_turn.IsHeldByCurrentThread)
        {
            _queue.Enter();
            _queue.Exit();
        }

        _turn.Enter();
    }

    /// <summary>
    /// Takes the lock ahead of new callers. The caller must not hold the lock already, because it could queue behind a thread that waits for the lock.
    /// </summary>
    public void EnterWithPriority()
    {
        lock (_queue)
        {
            _isPriorityWaiting = true;
            _turn.Enter();
            _isPriorityWaiting = false;
        }
    }

    public void Exit() => _turn.Exit();
}
