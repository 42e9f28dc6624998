namespace Swim.Host;

/// <summary>Lets the application wait until a new instance of a feature has the state of the other instances, or until a deadline.</summary>
/// <param name="effects">The effects of the extension.</param>
/// <param name="longest">The time from the first <see cref="Advance"/> until the deadline.</param>
internal sealed class StartupWait(IExtensionEffects effects, TimeSpan longest)
{
    // It may be completed under the lock, because its continuations only post to the extension.
    private readonly TaskCompletionSource _ended = new();
    private long? _deadline;

    /// <summary>Whether the wait is over. Any thread may read it.</summary>
    public bool IsOver => _ended.Task.IsCompleted;

    /// <summary>
    /// Completes when the wait is over, for a thread that blocks and so needs no thread of the pool. No code may await it, because the continuation would run
    /// under the lock.
    /// </summary>
    public Task EndToBlockOn => _ended.Task;

    /// <summary>Whether the member has joined and its topic lists the other instances, so that the feature knows whom to ask.</summary>
    public bool KnowsPeers => effects.View.Phase == MemberPhase.Joined && effects.Topic.IsReady;

    /// <summary>Completes on the thread pool when the wait is over. Any thread may call it, and no caller's code holds up that of another.</summary>
    public Task WaitAsync()
    {
        if (IsOver)
        {
            return Task.CompletedTask;
        }

        var own = new TaskCompletionSource();
        effects.When(_ended.Task, _ => effects.Defer(own.SetResult));
        effects.Member.TestHost?.NoteWait(own.Task, "a wait for the start of a feature", isBrief: true);
        return own.Task;
    }

    /// <summary>Ends the wait if the feature has what it needs or the deadline has passed, and otherwise asks for a tick at the deadline.</summary>
    /// <returns>Whether the wait is over.</returns>
    public bool Advance(bool isSynchronized)
    {
        _deadline ??= effects.Now.Ticks + longest.Ticks;

        if (isSynchronized || effects.Now.Ticks >= _deadline)
        {
            End();
        }

        if (!IsOver)
        {
            effects.WakeAt(_deadline.Value);
        }

        return IsOver;
    }

    /// <summary>Ends the wait at once. A feature calls this when it stops, so that no caller waits for it any longer.</summary>
    public void End() => _ended.TrySetResult();
}
