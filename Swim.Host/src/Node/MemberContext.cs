using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>The settings that a member's messenger and extensions need, all of which are known before the member starts.</summary>
internal sealed record MemberSetup(
    MessagingOptions Messaging,
    TimeProvider Clock,
    IMeterFactory? Meters,
    string? NodeName,
    ILogger Logger,
    IScheduler Scheduler
)
{
    /// <inheritdoc cref="CheckBoard.IsDevelopment"/>
    public bool IsDevelopment { get; init; } = true;

    public static MemberSetup Of(SwimNodeOptions options, IScheduler scheduler) =>
        new(
            options.Messaging,
            options.TimeProvider,
            options.MeterFactory,
            options.NodeName,
            options.CreateLogger(),
            scheduler
        );
}

/// <summary>
/// Holds the messenger and the extensions of one member, and starts them in order. A service creates the context before its node. The owner attaches the member
/// and calls <see cref="Start"/>, and a <see cref="MemberStop"/> ends the messenger and the extensions.
/// </summary>
internal sealed class MemberContext : IMemberContext
{
    private readonly Lock _lock = new();
    private readonly AttachedExtensions _extensions = new();
    private readonly ConcurrentDictionary<Type, Lazy<object>> _shared = [];
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IScheduler _scheduler;
    private readonly ISerialQueue _fileQueue;
    private OwnMember? _attached;
    private volatile OwnMember? _member;
    private volatile bool _isStopped;
    private bool _isFed;
    private int _ownerships;
    private string? _origin;

    public MemberContext(MemberSetup setup, HostStart? hostStart = null)
    {
        _scheduler = setup.Scheduler;
        _fileQueue = _scheduler.CreateQueue();
        SharedQueue = _scheduler.CreateQueue();
        HostStart = hostStart ?? new HostStart(() => setup.Logger);
        Meter = new MemberMeter(setup.Meters, setup.NodeName);
        Messenger = new NodeMessenger(setup, Meter, HostStart);
        Messenger.Driver.Failed = exception => Failures.Add("messenger", exception);
        Checks = new CheckBoard(_scheduler.Queue(setup.Logger), (id, text) =>
            SetHint(SwimHintKind.CheckFailed, id, text)
        )
        {
            IsDevelopment = setup.IsDevelopment,
        };
    }

    public CheckBoard Checks { get; }

    public NodeMessenger Messenger { get; }

    public FailedParts Failures { get; } = new();

    /// <summary>The queue of all extensions without a topic, of which there may be thousands.</summary>
    public ISerialQueue SharedQueue { get; }

    public MemberMeter Meter { get; }

    public HostStart HostStart { get; }

    public ISwimCluster? Cluster { get; private set; }

    /// <remarks>A service sets it before its member starts.</remarks>
    public Predicate<IReadOnlyDictionary<string, string>>? IsInsider { get; set; }

    public bool IsTestHost => TestHost is not null;

    public ITestHost? TestHost
    {
        get => Messenger.TestHost;
        init => Messenger.TestHost = value;
    }

    /// <summary>Publishes the tags of a service with a new editor; null for a node without a service.</summary>
    public Func<TagEditor, Task>? TagEditing { get; init; }

    /// <summary>Gets the calls of <see cref="Owe"/>; null for a node without a service.</summary>
    public Action<Func<string?>>? Owing { get; init; }

    public Task Started => _started.Task;

    public long StartedAt { get; private set; }

    public SwimNodeOptions? Options => _member?.Options;

    public MessagingOptions Messaging => Messenger.Options;

    public TimeProvider Clock => Messenger.Clock;

    public TimeProvider StopClock => _scheduler.Clock;

    public bool IsStrict => _member?.Parts.Member.Policy.IsStrict == true;

    public bool DetectsCrashes => _member?.Parts.Member.Policy.DetectsCrashes == true;

    public MemberView View
    {
        get
        {
            var view = _member?.ReadView() ?? MemberView.NotStarted;
            return _isStopped ? view with { Phase = MemberPhase.Stopped } : view;
        }
    }

    public SwimSnapshot<NodeIdentity>? Snapshot => _member?.Snapshot;

    public bool HoldsCalls => _member?.Parts.Calls.IsOpen == false;

    private StopTimes StopTimes => new(Options?.LeaveTimeout ?? SwimNodeOptions.DefaultLeaveTimeout);

    /// <summary>Attaches the member, before the member's first step. Returns the object that stops the member.</summary>
    /// <param name="close">Ends the member's loop, and frees all that it holds.</param>
    public MemberStop Attach(OwnMember member, Dialer dial, Func<CancellationToken, Task> close)
    {
        // An ownership of a service is announced before the first packet, so that no peer knows the member without it.
        lock (_lock)
        {
            _attached = member;
            PublishOrigin();
            PublishOwnership();
        }

        Meter.UseOptions(member.Options.MeterFactory, member.Options.NodeName);
        Messenger.Attach(member, dial);
        return new MemberStop(this, member, _scheduler, close);
    }

    /// <summary>Makes the attached member available to the extensions, and completes <see cref="Started"/>.</summary>
    /// <param name="cluster">The public API of the member.</param>
    public void Start(ISwimCluster? cluster)
    {
        lock (_lock)
        {
            Cluster = cluster;
            StartedAt = Clock.GetTimestamp();
            _member = _attached;
            _extensions.All.ForEach(Introduce);
        }

        Checks.GiveHints();
        HostStart.End();
        _started.TrySetResult();
    }

    /// <summary>Asks all extensions to finish their work, and waits until they have, their time is up, or the token is cancelled.</summary>
    public Task FinishAsync(Ending ending, CancellationToken cancellationToken) =>
        _member is null
            ? Task.CompletedTask
            : Task.WhenAll(
                _extensions.All.Select(driver =>
                    driver.FinishAsync(ending, StopTimes.Extension, cancellationToken)
                )
            );

    /// <summary>Stops the extensions at once, because the member has ended or will never start.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
        }

        HostStart.End();
        _started.TrySetException(new ObjectDisposedException(nameof(ISwimCluster)));

        // The exception is read, so that it does not count as unobserved when no caller awaits the task.
        _ = _started.Task.Exception;
        _attached?.Parts.Calls.Stop();
        _extensions.All.ForEach(driver => driver.Stop());
    }

    public ExtensionDriver<T> Attach<T>(
        Func<IExtensionEffects, T> create,
        TopicUse? topic = null,
        TimeProvider? clock = null
    )
        where T : Extension
    {
        var setup = new DriverSetup(
            this,
            _scheduler,
            topic is null ? SharedQueue : _scheduler.CreateQueue(),
            _fileQueue,
            clock ?? Clock,
            Messenger.Logger,
            Failures,
            topic,
            (use, wake) => new NodeTopic(this, Messenger, use, wake),
            _extensions.Remove
        );
        var driver = new ExtensionDriver<T>(setup, create);

        lock (_lock)
        {
            _extensions.Add(driver);

            if (_isStopped)
            {
                driver.Post(driver.Stop);
            }
            else if (_member is not null)
            {
                Introduce(driver);
            }
        }

        return driver;
    }

    public void Watch(string part, Task running) =>
        _ = running.ContinueWith(
            ended => NoteFailure(part, ended.Exception!.GetBaseException()),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

    public Task Run(string part, Func<Task> work)
    {
        var running = StartersContext.RunWithout(Begin);
        Watch(part, running);
        return running;

        Task Begin()
        {
            // The start of the host may wait for this work, which therefore must not wait for the member.
            HostStart.IncludeCaller();
            return work();
        }
    }

    public void WhenServing(Action<Exception?> decided, CancellationToken cancellationToken) =>
        _member!.WhenServing(decided, cancellationToken);

    public async Task WaitUntilServingAsync(CancellationToken cancellationToken)
    {
        if (HoldsCalls)
        {
            var decided = new TaskCompletionSource<Exception?>();
            WhenServing(failure => _scheduler.Post(() => decided.SetResult(failure)), cancellationToken);
            TestHost?.NoteWait(decided.Task, "a wait for admission", isBrief: false);

            if (await decided.Task.ConfigureAwait(false) is { } failure)
            {
                throw failure;
            }
        }
    }

    public void Owe(Func<string?> findLoss) => Owing?.Invoke(findLoss);

    public PeerState StateOf(NodeIdentity process) =>
        new(Snapshot?.StandingOf(process) ?? Standing.Unknown, Messenger.FateOf(process));

    public void Await(AwaitedVerdict verdict, NodeIdentity process) => _member?.Await(verdict, process);

    public void NoteUnrenewed(NodeIdentity[] addresses) => _member?.NoteUnrenewed(addresses);

    public ILogger CreateLogger(ILogger logger) =>
        new NamingLog(_scheduler.Queue(logger))
        {
            Names = () => Snapshot is { } snapshot ? new KnownNames(snapshot) : null,
        };

    public Task FlushLogAsync() => _scheduler.FlushLogAsync();

    public T GetOrAdd<T>(Func<IMemberContext, T> create)
        where T : class => (T)_shared.GetOrAdd(typeof(T), _ => new Lazy<object>(() => create(this))).Value;

    public Task<ReadOnlyMemory<byte>> CallAsync(
        NodeIdentity to,
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        MessageBounds.RequirePayload(payload.Length, nameof(payload));
        return Messenger.CallReservedAsync(to, name, payload, timeout, cancellationToken).AsTask();
    }

    public void AddCapability(string name) => Messenger.AddReservedCapability(name);

    public void SetHint(SwimHintKind kind, string subject, string? text, bool mayBeNormal = false) =>
        _member?.SetHint(kind, subject, text, mayBeNormal);

    public Task SetStateAsync(string key, ReadOnlyMemory<byte> value) =>
        Request(member => member.SetStateAsync(key, value));

    public Task EditTagsAsync(TagEditor editor) => Request(_ => TagEditing!(editor));

    public void CountOwnership(bool hasBegun)
    {
        lock (_lock)
        {
            _ownerships += hasBegun ? 1 : -1;
            PublishOwnership();
        }
    }

    public void SetOrigin(string origin)
    {
        lock (_lock)
        {
            _origin = origin;
            PublishOrigin();
        }
    }

    private void PublishOrigin()
    {
        if (_origin is { } origin)
        {
            _attached?.EditMetadata(metadata => metadata.SetOrigin(origin));
        }
    }

    private void PublishOwnership()
    {
        var hasOwnership = _ownerships > 0;
        _attached?.EditMetadata(metadata => metadata.SetOwnership(hasOwnership));
    }

    private Task Request(Func<OwnMember, Task> request) =>
        _member is { } member && !_isStopped
            ? request(member)
            : Task.FromException(
                new ObjectDisposedException(nameof(ISwimCluster), "The member does not run.")
            );

    /// <summary>
    /// Records and logs the failure of a background task, unless the cause is that the member has not started, has stopped or has lost its loop.
    /// </summary>
    private void NoteFailure(string part, Exception exception)
    {
        var isKnown = Array.Exists(Failures.All, failure => failure.Value == exception);

        if (_attached is not null && !_isStopped && !isKnown)
        {
            Failures.Add(part, exception);
            Log.ExtensionFailed(Messenger.Logger, exception, part);
        }
    }

    /// <summary>
    /// Tells an extension of the current members. The first call subscribes to the member's changes, so a member without extensions is not watched.
    /// </summary>
    private void Introduce(IExtensionDriver driver)
    {
        if (!_isFed)
        {
            _isFed = true;
            _member!.Feed(_extensions);
        }

        var snapshot = Snapshot!;
        driver.Tell([snapshot.Identity, .. snapshot.Members.Select(member => member.Identity)]);
    }
}
