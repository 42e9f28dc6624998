namespace Swim.Host;

/// <summary>
/// Whether members sign their incarnations (R18.5), so that no other one can refute or leave in their name. A running cluster
/// gets it in two steps, each at all members before the next: <see cref="Optional"/>, <see cref="Required"/>.
/// </summary>
public enum SwimSigning
{
    /// <summary>Neither signs nor checks.</summary>
    None = 0,

    /// <summary>Signs, refuses wrong signatures, and believes members without one.</summary>
    Optional = 1,

    /// <summary>Signs, and believes of a member that signs only what it signed.</summary>
    Required = 2,
}
