namespace Swim.Scenarios.JobFaults;

/// <summary>A fault that can be chosen on the command line.</summary>
/// <param name="Name">The name of the fault on the command line.</param>
/// <param name="Seconds">How long the fault lasts; null if it ends with an event.</param>
/// <param name="Summary">What happens.</param>
/// <param name="MakeAsync">Makes the fault, and returns when it is time to restore the cluster.</param>
/// <param name="MinSize">The smallest cluster that can have the fault.</param>
/// <param name="IsFatalTo">Whether the fault takes the quorum from such a cluster for good, so that it cannot be judged there.</param>
internal sealed record Fault(
    string Name,
    int? Seconds,
    string Summary,
    Func<Scene, Task<Expectation>> MakeAsync,
    int MinSize = 2,
    Func<Setup, bool>? IsFatalTo = null
)
{
    /// <summary>The faults that run unless others are named. The long ones come first, so that the clusters of one size end at about the same time.</summary>
    public static readonly Fault[] Usual =
    [
        new(
            "last-survivor",
            null,
            "all machines but one lose power",
            scene => scene.LastSurvivorAsync(),
            IsFatalTo: setup => setup.IsStrict && (setup.Size > 2 || !setup.HasWitness)
        ),
        new("holder-in-minority", 90, "a partition", scene => scene.HolderInMinorityAsync()),
        new("rolling-restart", null, "each member stops and starts in turn", scene =>
            scene.RollingRestartAsync()
        ),
        new(
            "restart-in-minority",
            50,
            "the holder is cut off, and restarts",
            scene => scene.RestartInMinorityAsync(),
            IsFatalTo: setup => setup.DependsOnHolder
        ),
        new("newcomer-in-minority", 50, "the holder is cut off, and a member joins it", scene =>
            scene.NewcomerAsync()
        ),
        new("start-without-tcp", 45, "all members restart, and only UDP passes", scene =>
            scene.StartWithoutTcpAsync()
        ),
        new("cannot-hear", 45, "no packet reaches the holder", scene => scene.CannotHearAsync()),
        new("cannot-send", 35, "no packet leaves the holder", scene => scene.CannotSendAsync()),
        new("bridge", 35, "only one member reaches both halves", scene => scene.BridgeAsync(), MinSize: 3),
        new("holder-in-majority", 30, "a partition, into halves if the size is even", scene =>
            scene.HolderInMajorityAsync()
        ),
        new("blackout", 30, "no member reaches another", scene => scene.BlackoutAsync()),
        new("pause", 30, "the holder gets SIGSTOP", scene => scene.PauseAsync()),
        new(
            "power-loss",
            null,
            "the holder's machine loses power",
            scene => scene.PowerLossAsync(),
            MinSize: 3
        ),
        .. FalseEnds.Faults,
        new("short-blackout", 8, "no member reaches another", scene => scene.BlackoutAsync()),
        new("short-pause", 6, "the holder gets SIGSTOP", scene => scene.PauseAsync()),
        new("kill", null, "the holder gets SIGKILL", scene => scene.KillAsync()),
        new("stop", null, "the holder gets SIGTERM", scene => scene.StopAsync()),
    ];

    public static readonly Fault[] All = [.. Usual, .. HardCases.Faults];

    public string Description => Seconds is null ? Summary : $"{Summary} ({Seconds} s)";

    /// <summary>Returns the length that the user has chosen, unless this fault is meant to be short or has no length.</summary>
    public int SecondsOr(int? chosen) => (Seconds > Scene.HarmlessSeconds ? chosen : null) ?? Seconds ?? 0;
}
