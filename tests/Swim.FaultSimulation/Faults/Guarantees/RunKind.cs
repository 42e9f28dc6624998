namespace Swim.FaultSimulation;

/// <summary>The three kinds of run that each feature meets.</summary>
internal enum RunKind
{
    /// <summary>An ordinary day, or one fault. The manual's times hold.</summary>
    SingleFault,

    /// <summary>Overlapping faults that keep the premises of one of the feature's guarantees. The only time is the bound on recovery.</summary>
    KeptPremises,

    /// <summary>Overlapping faults of any kinds, with the same bound.</summary>
    AnyFaults,
}
