namespace Swim.Host;

/// <summary>What most likely happened to a member.</summary>
public enum SwimCause
{
    /// <summary>Nothing that went wrong is known.</summary>
    None,

    /// <summary>It left, as it said itself.</summary>
    Left,

    /// <summary>It stopped answering all members, and is not back.</summary>
    Crashed,

    /// <summary>It started again, and is a new process at the same address.</summary>
    Restarted,

    /// <summary>It stood still for a while, or was cut off from all others, and came back as it was.</summary>
    Paused,

    /// <summary>The network was split: members on each side held those on the other side to be down. A side may be one member.</summary>
    Partition,

    /// <summary>The network between it and one other member fails, while others reach it.</summary>
    LostLink,

    /// <summary>The member that accused it ran late or was heard by no other, and no other agreed.</summary>
    StarvedAccuser,

    /// <summary>It started again with a clock that was behind, so others took it for its own past.</summary>
    ClockBehind,

    /// <summary>It can be heard, but no member ever reached it at the address that it names.</summary>
    WrongAddress,

    /// <summary>Two processes use its address.</summary>
    AddressConflict,

    /// <summary>It answered too late, and refuted the suspicion in time.</summary>
    SlowAnswers,

    /// <summary>It stopped answering a moment ago, and still has time to refute the suspicion.</summary>
    Suspected,

    /// <summary>It runs, and the processes of the other members are gone.</summary>
    OthersGone,

    /// <summary>No other member answers the one that was asked. Nothing tells whether that one is cut off or they are gone.</summary>
    Silence,
}
