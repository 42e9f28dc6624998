namespace Swim.FaultSimulation;

/// <summary>The three kinds of run that each feature meets.</summary>
internal enum RunKind
{
    /// <summary>A run with one fault, or with an ordinary day of starts and stops. The manual's times hold.</summary>
    SingleFault,

    /// <summary>Overlapping faults that keep the premises of one of the feature's guarantees. The only time limit is that of the recovery.</summary>
    KeptPremises,

    /// <summary>Overlapping faults of any kinds. The only time limit is that of the recovery.</summary>
    AnyFaults,
}
