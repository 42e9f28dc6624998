namespace Swim.Host;

/// <summary>Says which signs a member believes, and what it may assume without them. No other class of the host reads the options that this stands for.</summary>
internal sealed class Policy(SwimNodeOptions options)
{
    /// <summary>R25.1: whether the member infers nothing from a closed port, a missing name or the passing of time.</summary>
    public bool IsStrict { get; } = options.StrictGuarantees;

    /// <summary>Whether closed ports prove that a member has crashed, has ended or is lost. A closed seed is vacant either way.</summary>
    public bool DetectsCrashes { get; } = options.FastCrashDetection;

    /// <summary>R17.12: the time after which the member acts without admission; null if it never does.</summary>
    public TimeSpan? AloneAfter { get; } =
        options.AloneAfter == Timeout.InfiniteTimeSpan ? null : options.AloneAfter;

    /// <summary>Whether the member waits for its seeds at all.</summary>
    public bool WaitsForSeeds => AloneAfter != TimeSpan.Zero;

    /// <summary>Whether any peer admits the member, even one that waits itself.</summary>
    public bool IsAdmittedByAnyPeer => AloneAfter is not null && !IsStrict;

    /// <summary>Whether leases still wait for admission after <see cref="AloneAfter"/>.</summary>
    public bool LeasesNeedAdmission { get; } =
        options.StrictGuarantees || (options.LeasesWaitForSeeds && options.AloneAfter != TimeSpan.Zero);
}
