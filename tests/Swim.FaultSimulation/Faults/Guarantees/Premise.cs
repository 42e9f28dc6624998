namespace Swim.FaultSimulation;

/// <summary>
/// The six premises of <c>docs/guarantees.md</c>, which are the conditions under which guarantees hold. Two premises have two parts, because some
/// guarantees need only one part.
/// </summary>
[Flags]
internal enum Premise
{
    None = 0,

    /// <summary>Premise 1: no partition outlasts its configured time.</summary>
    ShortPartitions = 1,

    /// <summary>Premise 2: no running process looks ended.</summary>
    TrueEnds = 2,

    /// <summary>Premise 3: no instance starts while it is cut off.</summary>
    NoStartApart = 4,

    /// <summary>Premise 3: no instance stops while it is cut off.</summary>
    NoStopApart = 8,

    /// <summary>Premise 4: the clocks agree.</summary>
    ClocksAgree = 16,

    /// <summary>Premise 5: no holder is frozen when its lease ends.</summary>
    NoFreeze = 32,

    /// <summary>Premise 6: the instances reach the witness during a partition.</summary>
    ReachableWitness = 64,

    /// <summary>Premise 6: the witness keeps its writes during a partition.</summary>
    DurableWitness = 128,
}
