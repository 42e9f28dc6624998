namespace Swim.Partitioning;

/// <summary>How far a job is while this member holds it.</summary>
internal enum JobPhase
{
    Waiting,
    InTurn,
    Running,
    Cancelled,
    Done,
}
