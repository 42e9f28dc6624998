namespace Swim.Host;

/// <summary>
/// Drives an <see cref="Extension"/>, in production and in the virtual cluster alike. Callers, the timer and one worker share one
/// lock. The worker runs on a thread of the member while callbacks, changes or messages wait, and gives up the lock after each of them.
/// </summary>
internal sealed class ExtensionDriver<T> : IExtensionDriver, IExtensionEffects, IDisposable
    where T : Extension
{
    // The most callbacks that the worker runs before it lets the timers and the other work of its queue run.
    private const int MaxCallbacksInRow = 16;

    // If the time of day jumps this far ahead of the monotonic clock, the machine may have been suspended.
    private const long MinSleep = TimeSpan.TicksPerSecond;

    private static readonly LockRank Rank = typeof(T).IsAssignableTo(typeof(IInnerExtension))
        ? LockRank.InnerExtension
        : LockRank.Extension;

    private readonly PriorityLock _lock = new();
    private readonly ExtensionInbox _inbox = new();
    private readonly DriverSetup _setup;
    private readonly DriverTimer _timer;
    private readonly Action _work;
    private readonly Action<IReadOnlyCollection<NodeIdentity>> _tell;
    private readonly ITopicReader? _topic;
    private readonly T _extension;
    private MemberView? _view;
    private TaskCompletionSource? _finished;
    private int _depth;
    private int _wakes;
    private int _returns;
    private bool _hasStarted;
    private bool _wasReady;
    private bool _isStopped;
    private bool _isOverdue;
    private bool _hasFailed;

    public ExtensionDriver(DriverSetup setup, Func<IExtensionEffects, T> create)
    {
        _setup = setup;
        _work = Work;
        _tell = TellChange;
        _timer = new DriverTimer(setup.Clock, setup.Queue, Ring);
        Now = _timer.Now;

        // The lock order needs no check, because no other thread can hold a new lock. So one extension may attach another.
        _lock.Enter();
        using var scope = BeginScope();
        _topic = setup.Topic is { } topic ? setup.Subscribe(topic, Wake) : null;

        try
        {
            _extension = create(this);
        }
        catch
        {
            _topic?.Dispose();
            throw;
        }

        setup.Failures.Remove(PartName);
    }

    /// <summary>The extension without the lock. Use it only for the properties and methods whose comments allow any thread.</summary>
    public T Shared => _extension;

    public IMemberContext Member => _setup.Member;

    public Moment Now { get; private set; }

    /// <summary>The ticks for which the machine may have been suspended so far.</summary>
    public long Slept { get; private set; }

    /// <summary>When the machine last resumed.</summary>
    public long WokeAt { get; private set; }

    MemberView IExtensionEffects.View => _view ??= Member.View;

    public ITopic Topic => _topic ?? throw new InvalidOperationException("The extension has no topic.");

    private string Name => _setup.Topic?.Name ?? typeof(T).Name;

    private string PartName => _extension.PartName ?? Name;

    // Several callers of FinishAsync can wait at once. When one of them times out, the wait ends for all.
    private bool IsWaitOver => _isStopped || _isOverdue || !_extension.HasUnfinishedWork;

    /// <summary>Reads the clock of <see cref="Now"/> without the lock.</summary>
    public long ReadTicks() => _timer.Now.Ticks;

    /// <summary>Takes the lock and reads the clock. Disposing the result sets the timer and releases the lock. The lock is reentrant.</summary>
    public LockScope Enter()
    {
        LockOrder.Check(this, Rank);
        _lock.Enter();
        return BeginScope();
    }

    private LockScope EnterWithPriority()
    {
        LockOrder.Check(this, Rank);
        _lock.EnterWithPriority();
        return BeginScope();
    }

    private LockScope BeginScope()
    {
        LockOrder.Entered(this, Rank);

        if (++_depth == 1)
        {
            var now = _timer.Now;
            var jump = (now.TimeOfDay - Now.TimeOfDay).Ticks - (now.Ticks - Now.Ticks);
            Now = now;

            if (jump >= MinSleep)
            {
                Slept += jump;
                WokeAt = now.Ticks;
            }
        }

        return new LockScope(this);
    }

    public void WakeAt(long ticks) => _extension.DueAt = Math.Min(_extension.DueAt, ticks);

    public void Post(Action callback)
    {
        _inbox.Add(callback);
        Wake();
    }

    public void Defer(Action work) => _setup.Scheduler.Post(work);

    public void UseFiles(Action work, Action ended) =>
        _setup.FileQueue.Post(() =>
        {
            work();
            Post(ended);
        });

    public void Cancel(CancellationTokenSource source) => _setup.Scheduler.Cancel(source);

    public void Tell(IEnumerable<NodeIdentity> changed)
    {
        _inbox.Add(changed);
        Wake();
    }

    public void Tell(ClusterEvent published)
    {
        if (
            _setup.Topic is { ReceivesEvents: true } topic
            && (published.IsGap || published.Name == topic.Name)
        )
        {
            _inbox.Add(published);
            Wake();
        }
    }

    public async Task FinishAsync(Ending ending, TimeSpan leaveTimeout, CancellationToken cancellationToken)
    {
        Task finished;
        TimeSpan limit;

        using (Enter())
        {
            if (_isStopped)
            {
                return;
            }

            Run(extension => extension.Finish(ending));

            if (IsWaitOver)
            {
                return;
            }

            _finished ??= new TaskCompletionSource();
            finished = _finished.Task;
            limit = _extension.FinishTime ?? leaveTimeout;
        }

        await finished
            .WaitAsync(limit, _setup.Scheduler.Clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        using (Enter())
        {
            if (_finished is not null && !_isOverdue)
            {
                _isOverdue = true;
                Run(extension => extension.RanOutOfTime());
            }
        }
    }

    public void Stop()
    {
        using var scope = Enter();

        if (!_isStopped)
        {
            _isStopped = true;
            _timer.Dispose();
            Run(extension => extension.Stop());
        }
    }

    /// <summary>Stops the extension while its member continues, and ends its subscription.</summary>
    public void Dispose()
    {
        Stop();
        _topic?.Dispose();
        _setup.Detach(this);
    }

    private void Wake()
    {
        if (Interlocked.Increment(ref _wakes) == 1)
        {
            _setup.Queue.Post(_work);
        }
    }

    /// <summary>
    /// Runs callbacks until none waits. The worker ends only if no wake-up came since its last check, so none is lost and no second worker begins.
    /// </summary>
    private void Work()
    {
        for (var callbacks = 0; callbacks < MaxCallbacksInRow; callbacks++)
        {
            var wakes = Volatile.Read(ref _wakes);

            if (!RunNextCallback() && Interlocked.CompareExchange(ref _wakes, 0, wakes) == wakes)
            {
                return;
            }
        }

        _setup.Queue.Post(_work);
    }

    /// <summary>Runs one waiting callback, or delivers one message. Returns false if nothing was waiting.</summary>
    private bool RunNextCallback()
    {
        using var scope = EnterWithPriority();

        // The constructor has failed.
        if (_extension is null)
        {
            return false;
        }

        try
        {
            if (_inbox.Dequeue(_extension, _tell) is { } next)
            {
                next();
                return true;
            }

            return _hasStarted && _topic is not null && ReadTopic(_topic);
        }
        catch (Exception exception)
        {
            Fail(exception);
            return true;
        }
    }

    private bool ReadTopic(ITopicReader topic)
    {
        var message = topic.Read();

        if (message is not null)
        {
            _extension.Received(message);
        }

        if ((!_wasReady && topic.IsReady) || _returns != topic.Returns)
        {
            _wasReady = topic.IsReady;
            _returns = topic.Returns;
            TellChange([]);
        }

        return message is not null;
    }

    private void TellChange(IReadOnlyCollection<NodeIdentity> changed)
    {
        if (!_isStopped)
        {
            // The change may have arrived while the lock was held.
            _view = null;
            _hasStarted = true;
            _extension.Changed(changed);
        }
    }

    private void Ring()
    {
        using var scope = EnterWithPriority();
        _timer.Rang();

        if (!_isStopped && Now.Ticks >= _extension.DueAt)
        {
            _extension.DueAt = MemberClock.Never;
            Run(extension => extension.Tick());
        }
    }

    private void Run(Action<T> callback)
    {
        try
        {
            callback(_extension);
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
    }

    /// <summary>
    /// Stops the extension after an exception, which would otherwise end the process. The application can cause one, as in a metric's listener.
    /// </summary>
    private void Fail(Exception exception)
    {
        // Callbacks still arrive after the stop, and each may throw again.
        if (_hasFailed)
        {
            return;
        }

        _hasFailed = true;
        _setup.Failures.Add(PartName, exception);

        // Otherwise the other members would wait for answers that never come.
        _topic?.Dispose();

        if (!_extension.Failed(exception))
        {
            Log.ExtensionFailed(_setup.Logger, exception, Name);
        }

        Stop();
    }

    private void Exit()
    {
        try
        {
            if (--_depth == 0 && _extension is not null)
            {
                EndScope();
            }
        }
        finally
        {
            _lock.Exit();
            LockOrder.Exited(this);
        }
    }

    private void EndScope()
    {
        if (_finished is { } finished && IsWaitOver)
        {
            _finished = null;
            Defer(finished.SetResult);
        }

        if (!_isStopped)
        {
            _timer.RingBy(_extension.DueAt);
        }

        _view = null;
    }

    /// <summary>Holds the driver's lock until it is disposed. Meanwhile its thread may call the extension.</summary>
    public readonly ref struct LockScope(ExtensionDriver<T> driver)
    {
        public T Extension => driver._extension;

        public void Dispose() => driver.Exit();
    }
}
