namespace Swim.Host;

/// <summary>What the health check and the virtual cluster's orchestrator make of a member's <see cref="Life"/>.</summary>
internal enum Readiness
{
    /// <summary>It has seeds, and none has let it in yet.</summary>
    Unadmitted,

    /// <summary>The shared state is still arriving.</summary>
    Fetching,
    Ready,
    DeclaredDown,
    Left,
}
