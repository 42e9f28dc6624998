namespace Swim.Host;

/// <summary>
/// R20.13: a thread of the member, which runs whatever the application does to the thread pool. Its work must not throw, must not wait for
/// the application, and must not complete a task that the application can await.
/// </summary>
internal interface IOwnThread
{
    /// <summary>Runs work soon, in the order of the calls, and never within this call.</summary>
    void Post(Action work);

    /// <summary>Makes a timer that is not set yet, and that rings once for each setting. It may also ring early, and on another thread.</summary>
    ITimer CreateTimer(TimeProvider clock, Action ring);
}
