namespace Swim.Host;

/// <summary>A member's <see cref="Life"/>, as the health check and the virtual cluster's orchestrator see it.</summary>
internal enum Readiness
{
    /// <summary>The member waits for admission.</summary>
    Unadmitted,

    /// <summary>The shared state is still arriving.</summary>
    Fetching,
    Ready,

    /// <summary>The member acts alone because of <see cref="SwimNodeOptions.AloneAfter"/>, although a cluster may be running at its seeds.</summary>
    Alone,
    DeclaredDown,
    Left,
}
