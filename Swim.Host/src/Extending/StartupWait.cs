namespace Swim.Host;

/// <summary>The wait of the application until a new instance of a feature has the state of the others. It ends at a deadline at the latest.</summary>
/// <param name="effects">The effects of the extension.</param>
/// <param name="longest">The time from the first <see cref="Advance"/> until the deadline.</param>
internal sealed class StartupWait(IExtensionEffects effects, TimeSpan longest)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _deadline;

    /// <summary>Completes on the thread pool when the wait is over. Any thread may await it.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Any thread may read it.</summary>
    public bool IsOver => Ended.IsCompleted;

    /// <summary>Whether the member has joined and its topic lists the other instances, so that the feature knows whom to ask.</summary>
    public bool KnowsPeers => effects.View.Phase == MemberPhase.Joined && effects.Topic.IsReady;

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

    /// <summary>Ends the wait at once, as a feature must when it stops.</summary>
    public void End() => Pool.Complete(_ended);
}
