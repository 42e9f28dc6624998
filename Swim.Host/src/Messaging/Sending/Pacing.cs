namespace Swim.Host;

/// <summary>What the publishes of a topic do about a subscriber that has no room (R20.5).</summary>
internal enum Pacing
{
    /// <summary>Each publish waits until its own deadline. It then skips the subscriber, and fails.</summary>
    WaitOrFail,

    /// <summary>They wait while the subscriber makes progress. Otherwise they skip the subscriber, and succeed.</summary>
    WaitOrSkip,

    /// <summary>They wait briefly. They then skip the subscriber, and succeed.</summary>
    Skip,
}
