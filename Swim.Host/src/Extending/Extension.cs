namespace Swim.Host;

/// <summary>Why an extension is asked to finish its work.</summary>
internal enum Ending
{
    /// <summary>The member is about to leave, or has left and is about to close its message channels with a farewell.</summary>
    Stop,

    /// <summary>The process exits while the member runs. No farewell follows, so a message is safe only once its receiver has answered.</summary>
    Exit,
}

/// <summary>What a driver offers its extension. The properties are valid only under the driver's lock, and the methods work on any thread.</summary>
internal interface IExtensionEffects
{
    IMemberContext Member { get; }

    /// <summary>The time at which the lock was taken. Its ticks count from the start of the driver, and stand still while the machine sleeps.</summary>
    Moment Now { get; }

    /// <summary>The ticks for which the machine may have slept: the sum of the forward jumps of the time of day, of a second or more each.</summary>
    long Slept { get; }

    /// <summary>The ticks at which the time of day last jumped forward. Earlier ticks cannot be compared with the time of day.</summary>
    long WokeAt { get; }

    /// <summary>The view of the member, which stays the same while the lock is held. It is at least as new as any change that the extension has been told of.</summary>
    MemberView View { get; }

    /// <summary>The topic that the extension was attached with.</summary>
    ITopic Topic { get; }

    /// <summary>Asks for a tick at these ticks of <see cref="Now"/>, unless an earlier one is due. The caller must hold the lock.</summary>
    void WakeAt(long ticks);

    /// <summary>Runs a callback later, under the lock and in the order of the calls.</summary>
    void Post(Action callback);

    /// <summary>Runs work on the thread pool, without the lock. Code of the application, such as what awaits a task, must only run in this way.</summary>
    void Defer(Action work);

    /// <summary>
    /// Runs file operations that other members wait for, outside the lock and the thread pool, and then posts <paramref name="ended"/> as a callback. The
    /// work must not throw, nor run code of the application.
    /// </summary>
    void UseFiles(Action work, Action ended);

    /// <inheritdoc cref="IScheduler.Cancel"/>
    void Cancel(CancellationTokenSource source);
}

/// <summary>
/// The logic of a feature, without I/O, locks or clocks. Its <see cref="ExtensionDriver{T}"/> calls it under one lock, so its calls never overlap. Slow work
/// runs outside, and its end comes back in a callback. Callbacks run on a thread of the member (R20.13), so they must neither run code of the
/// application nor complete a task whose continuations run at once.
/// </summary>
internal abstract class Extension(IExtensionEffects effects)
{
    /// <summary>The ticks of <see cref="Now"/> at which <see cref="Tick"/> is to be called. The driver resets the value before that call.</summary>
    public long DueAt { get; set; } = MemberClock.Never;

    /// <summary>
    /// Whether a stopping member should wait for the extension. The driver reads this whenever it releases the lock after <see cref="Finish"/>.
    /// </summary>
    public virtual bool HasUnfinishedWork => false;

    /// <summary>
    /// How long the member waits for unfinished work; null for the member's <c>LeaveTimeout</c>. After one timeout, the member does not wait again.
    /// </summary>
    public virtual TimeSpan? FinishTime => null;

    /// <summary>The name under which the health check reports a failure of the extension; null for the name of its topic or its class.</summary>
    public virtual string? PartName => null;

    protected IExtensionEffects Effects => effects;

    protected IMemberContext Member => effects.Member;

    /// <inheritdoc cref="IExtensionEffects.Now"/>
    protected Moment Now => effects.Now;

    /// <inheritdoc cref="IExtensionEffects.View"/>
    protected MemberView View => effects.View;

    /// <inheritdoc cref="IExtensionEffects.Topic"/>
    protected ITopic Topic => effects.Topic;

    /// <summary>
    /// Is called when the view has changed, the topic has become ready, or a receiver of the topic is back after being down. The first call comes when the
    /// member has started, and names all members.
    /// </summary>
    /// <param name="members">The processes whose record or metadata has changed since the last call. The local member can be among them.</param>
    public virtual void Changed(IReadOnlyCollection<NodeIdentity> members) { }

    /// <summary>Handles a message, a call or a mark of the extension's topic. Nothing arrives before the first <see cref="Changed"/>.</summary>
    public virtual void Received(SwimMessage message) { }

    /// <summary>Handles a gossiped event with the topic's name, or a report of missed events. It needs <see cref="TopicUse.ReceivesEvents"/>.</summary>
    public virtual void Received(ClusterEvent received) { }

    public virtual void Tick() { }

    /// <summary>
    /// Asks the extension to finish its work, because the member is about to end. The call comes before the member leaves, and again afterwards, because the
    /// last requests of the host may have made new work.
    /// </summary>
    public virtual void Finish(Ending ending) { }

    /// <summary>Is called when the member gives up waiting for the unfinished work.</summary>
    public virtual void RanOutOfTime() { }

    /// <summary>
    /// Is called when the member stops or will never start, so that the extension can report what is lost. No tick and no change follow, but messages that
    /// are under way and the results of calls and background operations still arrive.
    /// </summary>
    public virtual void Stop() { }

    /// <summary>
    /// Is called after a callback has thrown, so the state may be half changed. The driver has ended the subscription, and <see cref="Stop"/> follows.
    /// </summary>
    /// <returns>Whether the extension has reported the exception. Otherwise the driver logs it.</returns>
    public virtual bool Failed(Exception exception) => false;

    /// <summary>Asks for a tick after this time, unless an earlier one is due.</summary>
    protected void WakeAfter(TimeSpan wait) => DueAt = Math.Min(DueAt, Now.Ticks + wait.Ticks);
}

/// <summary>Converts operations that take time into callbacks, which run later under the extension's lock. Any thread may call these.</summary>
internal static class ExtensionEffects
{
    /// <summary>
    /// Calls back when a task has ended, with its exception or with null. Most tasks end on the thread pool, so a starved pool delays the callback.
    /// </summary>
    public static void When(this IExtensionEffects effects, Task task, Action<Exception?> ended) =>
        _ = task.ContinueWith(
            _ => effects.Post(() => ended(FailureOf(task))),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

    /// <summary>Begins a background operation without the lock, such as the use of a file or code of the application. It may block.</summary>
    public static void Begin(this IExtensionEffects effects, Func<Task> operation, Action<Exception?> ended)
    {
        effects.Defer(() => effects.When(RunAsync(), ended));

        async Task RunAsync() => await operation().ConfigureAwait(false);
    }

    /// <summary>Calls the same extension at another member. A null timeout means the call timeout of the messaging options.</summary>
    public static void Call(
        this IExtensionEffects effects,
        NodeIdentity to,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout,
        Action<CallEnd> ended
    ) => effects.Topic.Transmit(new(RecordKind.Call, to, payload) { Timeout = timeout }, effects.Post, ended);

    /// <summary>Sends a message to one member, and calls back only if the send fails.</summary>
    public static void Send(
        this IExtensionEffects effects,
        NodeIdentity to,
        ReadOnlyMemory<byte> payload,
        Action<Exception>? failed = null
    ) => effects.Transmit(new(RecordKind.Sent, to, payload), failed);

    /// <summary>Sends a message to all subscribers, and calls back only if the send fails.</summary>
    public static void Publish(
        this IExtensionEffects effects,
        ReadOnlyMemory<byte> payload,
        Action<Exception>? failed = null
    ) => effects.Transmit(new(RecordKind.Published, default, payload), failed);

    private static void Transmit(
        this IExtensionEffects effects,
        TopicMessage message,
        Action<Exception>? failed
    )
    {
        effects.Topic.Transmit(message, effects.Post, Ended);

        void Ended(CallEnd end)
        {
            if (end.Failure is { } failure)
            {
                failed?.Invoke(failure);
            }
        }
    }

    /// <summary>Returns the exception that awaiting a finished task would throw, also for a cancelled task; null if the task has succeeded.</summary>
    private static Exception? FailureOf(Task ended)
    {
        try
        {
            ended.GetAwaiter().GetResult();
            return null;
        }
        catch (Exception exception)
        {
            return exception;
        }
    }
}
