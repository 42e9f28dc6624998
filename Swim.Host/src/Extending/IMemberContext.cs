using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Edits the tags of a member each time that they are published, for a state that changes while the service runs.</summary>
internal delegate void TagEditor(Dictionary<string, string> tags);

/// <summary>
/// The extension API: all that an extension may use of its member. The context exists before the member starts and after the member has stopped, and any
/// thread may use it. A request that needs the member fails while the member is not running.
/// </summary>
internal interface IMemberContext
{
    /// <summary>What the member knows now about itself and the cluster.</summary>
    MemberView View { get; }

    /// <summary>The snapshot of <see cref="View"/>, without the cost of reading the rest.</summary>
    SwimSnapshot<NodeIdentity>? Snapshot { get; }

    /// <summary>
    /// Completes when the member has started. It fails if the member never will. Its continuations run on the real thread pool, so logic
    /// that runs in the virtual cluster must not wait for it.
    /// </summary>
    Task Started { get; }

    /// <summary>The timestamp of the member's start, by <see cref="Clock"/>.</summary>
    long StartedAt { get; }

    /// <summary>The options of the member; null until it has started.</summary>
    SwimNodeOptions? Options { get; }

    /// <inheritdoc cref="Policy.IsStrict"/>
    bool IsStrict { get; }

    /// <inheritdoc cref="Policy.DetectsCrashes"/>
    bool DetectsCrashes { get; }

    MessagingOptions Messaging { get; }

    /// <summary>Decides by their tags which members may see this member's pages and control its jobs; null if all may.</summary>
    Predicate<IReadOnlyDictionary<string, string>>? IsInsider { get; }

    TimeProvider Clock { get; }

    /// <inheritdoc cref="IScheduler.Clock"/>
    TimeProvider StopClock { get; }

    MemberMeter Meter { get; }

    HostStart HostStart { get; }

    /// <summary>Collects the warnings about this member's set-up.</summary>
    CheckBoard Checks { get; }

    /// <summary>Whether this is a test host, which must use no file of production.</summary>
    bool IsTestHost { get; }

    /// <summary>Null unless this is a test host.</summary>
    ITestHost? TestHost { get; }

    /// <summary>The member's public API, which also leads to its pages; null until the member has started, and in the virtual cluster.</summary>
    ISwimCluster? Cluster { get; }

    /// <summary>R17.13: whether the member has started, and a call of the application must go through <see cref="WhenServing"/>.</summary>
    bool HoldsCalls { get; }

    /// <summary>R17.13: holds a call of the application until the member may serve. The member must have started.</summary>
    /// <param name="decided">
    /// Gets null if the call may go ahead, in the order of the calls, and otherwise its error. It may run on the member's loop, so it must only post.
    /// </param>
    /// <param name="cancellationToken">Ends the wait with an <see cref="OperationCanceledException"/>.</param>
    void WhenServing(Action<Exception?> decided, CancellationToken cancellationToken);

    /// <summary>Waits like <see cref="WhenServing"/> if the member <see cref="HoldsCalls"/>, for a call whose order does not matter.</summary>
    Task WaitUntilServingAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Notes that the application has been told of a success which the cluster must still learn of. A service with seeds fails its stop, its disposal or
    /// its process if that has not happened by then.
    /// </summary>
    /// <param name="findLoss">Returns a sentence that says what would be lost now, or null. Any thread may call it.</param>
    void Owe(Func<string?> findLoss);

    PeerState StateOf(NodeIdentity process);

    /// <summary>Has the member look for a verdict on a silent process, which the <see cref="View"/> shows later. The caller repeats the call while it waits.</summary>
    void Await(AwaitedVerdict verdict, NodeIdentity process);

    /// <summary>Sets <see cref="Judge.Unrenewed"/>.</summary>
    void NoteUnrenewed(NodeIdentity[] addresses);

    /// <summary>Wraps a logger, so that it adds the names of members, escapes control codes, and never makes a caller wait.</summary>
    ILogger CreateLogger(ILogger logger);

    /// <summary>Completes when the entries of these loggers have been written. A member does this by itself when it stops.</summary>
    Task FlushLogAsync();

    /// <summary>Returns the one object of a type that all parts of a feature at this member share.</summary>
    T GetOrAdd<T>(Func<IMemberContext, T> create)
        where T : class;

    /// <summary>Makes an extension, and drives it until the member stops or the driver is disposed.</summary>
    /// <param name="create">Makes the extension. It runs under the driver's lock.</param>
    /// <param name="topic">The topic that the extension subscribes to; null if the extension exchanges no messages.</param>
    /// <param name="clock">The clock of the extension; null for the member's clock.</param>
    /// <exception cref="SwimMessageException">The member's offer, which lists its topics, has no room for the topic's name.</exception>
    /// <exception cref="ObjectDisposedException">The extension has a topic, and the member has stopped.</exception>
    ExtensionDriver<T> Attach<T>(
        Func<IExtensionEffects, T> create,
        TopicUse? topic = null,
        TimeProvider? clock = null
    )
        where T : Extension;

    /// <summary>R20.16: makes the health check fail if this task, which is to run as long as the member, ends with an exception.</summary>
    void Watch(string part, Task running);

    /// <summary>Runs and watches a task that calls the application's code. It does not get the execution context of the member's starter.</summary>
    Task Run(string part, Func<Task> work);

    /// <summary>Calls an extension of another member, although this member need not have it.</summary>
    Task<ReadOnlyMemory<byte>> CallAsync(
        NodeIdentity to,
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan timeout,
        CancellationToken cancellationToken
    );

    /// <inheritdoc cref="ISwimMessenger.AddCapability"/>
    void AddCapability(string name);

    /// <summary>Gives a hint, or withdraws it if the text is null. It does nothing before the start.</summary>
    /// <param name="kind">The kind of the hint.</param>
    /// <param name="subject">Tells the hints of one kind apart.</param>
    /// <param name="text">The text of the hint, or null.</param>
    /// <param name="mayBeNormal">Whether the trouble may end by itself, so that only a later call without this flag logs the hint.</param>
    void SetHint(SwimHintKind kind, string subject, string? text, bool mayBeNormal = false);

    /// <summary>Sets a state, whose key may be reserved.</summary>
    Task SetStateAsync(string key, ReadOnlyMemory<byte> value);

    /// <summary>Replaces the editor of a service's tags, and publishes the edited tags.</summary>
    Task EditTagsAsync(TagEditor editor);

    /// <summary>Counts an ownership that begins or ends, also before the member starts. <see cref="MemberTraits.HasOwnership"/> tells all members whether this one has any.</summary>
    void CountOwnership(bool hasBegun);

    /// <summary>Sets <see cref="MemberOffer.Origin"/>, also before the member starts.</summary>
    void SetOrigin(string origin);
}
