namespace Swim.Host;

/// <summary>Why an extension is asked to finish its work.</summary>
internal enum Ending
{
    /// <summary>The member is about to leave, or has left and is about to say farewell on its channels.</summary>
    Stop,

    /// <summary>The process exits while the member runs. No farewell follows, so a message is safe only once its receiver has answered.</summary>
    Exit,
}

/// <summary>What a driver gives its extension. The properties hold while the driver's lock is held, and the methods work on any thread.</summary>
internal interface IExtensionEffects
{
    IMemberContext Member { get; }

    /// <summary>The time at which the lock was taken. Its ticks count from the start of the driver, and stand still while the machine sleeps.</summary>
    Moment Now { get; }

    /// <summary>The ticks for which the machine may have slept: the sum of the forward jumps of the time of day, of a second or more each.</summary>
    long Slept { get; }

    /// <summary>The ticks at which the last such jump was noticed. No earlier time can be compared with the time of day.</summary>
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
    /// Uses files without the lock and without the thread pool, for work that other members wait for. The work must not throw, nor run code
    /// of the application. Its end comes in a callback.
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
    /// <summary>When it wants <see cref="Tick"/> to be called, in the ticks of <see cref="Now"/>. The driver clears it before that call.</summary>
    public long DueAt { get; set; } = MemberClock.Never;

    /// <summary>Whether the member should wait for it. The driver reads this whenever it releases the lock after <see cref="Finish"/>.</summary>
    public virtual bool HasUnfinishedWork => false;

    /// <summary>How long the member waits for that work; null for its <c>LeaveTimeout</c>. After one such wait in vain, it waits no more.</summary>
    public virtual TimeSpan? FinishTime => null;

    /// <summary>What the health check calls it when it has failed; null for the name of its topic or its class.</summary>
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
    /// The view has changed, the topic has become ready, or one of its receivers has returned. The first call comes when the member has started,
    /// and names all members.
    /// </summary>
    /// <param name="members">The processes whose record or metadata has changed since the last call. This one can be among them.</param>
    public virtual void Changed(IReadOnlyCollection<NodeIdentity> members) { }

    /// <summary>A message, a call or a mark of its topic. None comes before the first <see cref="Changed"/>.</summary>
    public virtual void Received(SwimMessage message) { }

    /// <summary>An event with the name of its topic, or the sign that events were missed, if it has asked for these.</summary>
    public virtual void Received(ClusterEvent received) { }

    public virtual void Tick() { }

    /// <summary>
    /// The member is about to end, however its host does. This comes before the member leaves, and again afterwards, because the last
    /// requests of the host may have made new work.
    /// </summary>
    public virtual void Finish(Ending ending) { }

    /// <summary>The member waits no longer for the unfinished work.</summary>
    public virtual void RanOutOfTime() { }

    /// <summary>
    /// The member stops, or will never start, so the extension reports what is lost. No tick and no change follow, but messages that are under
    /// way and the ends of its calls and background operations still arrive.
    /// </summary>
    public virtual void Stop() { }

    /// <summary>A callback has thrown, so the state may be half changed. The driver has ended the subscription, and <see cref="Stop"/> follows.</summary>
    /// <returns>Whether the extension has reported this. Otherwise the driver logs it.</returns>
    public virtual bool Failed(Exception exception) => false;

    /// <summary>Asks for a tick after this time, unless an earlier one is due.</summary>
    protected void WakeAfter(TimeSpan wait) => DueAt = Math.Min(DueAt, Now.Ticks + wait.Ticks);
}

/// <summary>Converts operations that take time into callbacks, which run later under the extension's lock. Any thread may call these.</summary>
internal static class ExtensionEffects
{
    /// <summary>Calls back when a task has ended, with its exception or with null. Most tasks end on the thread pool, and are late if that is.</summary>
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

    /// <summary>Calls the same extension at another member. A timeout of null stands for that of the options.</summary>
    public static void Call(
        this IExtensionEffects effects,
        NodeIdentity to,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout,
        Action<CallEnd> ended
    ) => effects.Topic.Transmit(new(RecordKind.Call, to, payload) { Timeout = timeout }, effects.Post, ended);

    /// <summary>Sends a message to one member, and calls back only if it is not accepted.</summary>
    public static void Send(
        this IExtensionEffects effects,
        NodeIdentity to,
        ReadOnlyMemory<byte> payload,
        Action<Exception>? failed = null
    ) => effects.Transmit(new(RecordKind.Sent, to, payload), failed);

    /// <summary>Sends a message to all subscribers, and calls back only if it is not accepted.</summary>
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

    /// <summary>It is the exception that an await would throw, which for a cancelled task is the one that has cancelled it.</summary>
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
