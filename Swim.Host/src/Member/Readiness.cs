namespace Swim.Host;

/// <summary>A member's <see cref="Life"/>, as the health check and the virtual cluster's orchestrator see it.</summary>
internal enum Readiness
{
    /// <summary>The member has seeds, and no seed has admitted it yet.</summary>
    Unadmitted,

    /// <summary>The shared state is still arriving.</summary>
    Fetching,
    Ready,
    DeclaredDown,
    Left,
}
