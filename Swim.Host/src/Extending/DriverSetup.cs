using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>What a driver gets from its member.</summary>
/// <param name="Member">The context.</param>
/// <param name="Scheduler">Runs the code of the application.</param>
/// <param name="Queue">Runs the callbacks of the extension. An extension with a topic has its own queue, so that no other extension can delay it.</param>
/// <param name="FileQueue">Runs the extension's file operations, which may block.</param>
/// <param name="Clock">The time of the extension.</param>
/// <param name="Logger">The log of the member.</param>
/// <param name="Failures">Is told when an exception ends the extension.</param>
/// <param name="Topic">The topic of the extension's messages; null if it exchanges none.</param>
/// <param name="Subscribe">Subscribes to that topic, with a callback that wakes the driver.</param>
/// <param name="Detach">Makes the member forget the driver.</param>
internal sealed record DriverSetup(
    IMemberContext Member,
    IScheduler Scheduler,
    ISerialQueue Queue,
    ISerialQueue FileQueue,
    TimeProvider Clock,
    ILogger Logger,
    FailedParts Failures,
    TopicUse? Topic,
    Func<TopicUse, Action, ITopicReader> Subscribe,
    Action<IExtensionDriver> Detach
);
