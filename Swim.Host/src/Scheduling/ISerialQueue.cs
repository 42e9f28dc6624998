namespace Swim.Host;

/// <summary>
/// R20.13: runs work one piece at a time, outside of the thread pool, and without waiting for any other queue. The work must not throw, must not
/// wait for the application, and must not complete a task that the application can await.
/// </summary>
internal interface ISerialQueue
{
    /// <summary>Runs work soon, in the order of the calls, and never within this call.</summary>
    void Post(Action work);

    /// <summary>Makes a timer that is not set yet, and that fires once for each setting. It may also fire early, and outside of the queue.</summary>
    ITimer CreateTimer(TimeProvider clock, Action ring);
}
