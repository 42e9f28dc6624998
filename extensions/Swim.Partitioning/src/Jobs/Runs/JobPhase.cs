namespace Swim.Partitioning;

/// <summary>The phase of a job while this member holds it.</summary>
internal enum JobPhase
{
    Waiting,
    InTurn,
    Running,
    Cancelled,
    Done,
}
