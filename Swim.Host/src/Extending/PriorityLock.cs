namespace Swim.Host;

/// <summary>
/// The lock of an extension, at which its worker thread has priority. A <see cref="Lock"/> lets running threads pass a waiting one for 100 ms, so busy callers could keep the worker
/// from answering other members for that long. While the worker waits here, new callers wait behind it.
/// </summary>
internal sealed class PriorityLock
{
    private readonly Lock _turn = new();
    private readonly Lock _queue = new();
    private volatile bool _isWorkerWaiting;

    public void Enter()
    {
        if (_isWorkerWaiting && !_turn.IsHeldByCurrentThread)
        {
            _queue.Enter();
            _queue.Exit();
        }

        _turn.Enter();
    }

    public void EnterAsWorker()
    {
        lock (_queue)
        {
            _isWorkerWaiting = true;
            _turn.Enter();
            _isWorkerWaiting = false;
        }
    }

    public void Exit() => _turn.Exit();
}
