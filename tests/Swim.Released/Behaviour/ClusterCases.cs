using static Swim.Released.Behaviour.Versions;

namespace Swim.Released.Behaviour;

/// <summary>What happens to clusters on ordinary days.</summary>
internal static class ClusterCases
{
    public static IReadOnlyList<Case> All =>
        [
            new ClusterCase(
                "a first instance whose other seeds do not listen",
                FirstInstance.Works,
                stop => FirstInstance.StartAsync(hasSilentSeed: false, stop)
            ).Except(V459, FirstInstance.Waits),
            new ClusterCase(
                "an instance with a seed that is silent",
                FirstInstance.Waits,
                stop => FirstInstance.StartAsync(hasSilentSeed: true, stop)
            ).Except(V297, FirstInstance.Works),
            new ClusterCase(
                "an instance whose provider of seeds fails",
                FirstInstance.Waits,
                FirstInstance.StartWithFailingProviderAsync
            ).Except(V297, FirstInstance.Works),
            new ClusterCase(
                "the only instance of a service is unhealthy",
                UnhealthyService.IsCalled,
                UnhealthyService.CallAsync
            ),
            new ClusterCase(
                "a first instance rotates its keys",
                FirstInstance.Rotated,
                FirstInstance.RotateAsync
            ).Except(V459, "it throws InvalidOperationException"),
            new ClusterCase(
                "a named member crashes and is back at its address",
                Restarts.KeysStay,
                stop => Restarts.RestartOwnerAsync(keepsAddress: true, leaves: false, stop)
            ).Except(V459, Restarts.KeysMove),
            // The first release places keys by addresses, so a new address takes keys from all members.
            new ClusterCase(
                "a named member crashes and is back at a new address",
                Restarts.KeysStay,
                stop => Restarts.RestartOwnerAsync(keepsAddress: false, leaves: false, stop)
            )
                .Except(V297, Restarts.KeysMove)
                .Except(V459, Restarts.KeysMove),
            new ClusterCase(
                "a named member leaves and is back at a new address",
                Restarts.KeysStay,
                stop => Restarts.RestartOwnerAsync(keepsAddress: false, leaves: true, stop)
            )
                .Except(V297, Restarts.KeysMove)
                .LeftToChanceBy(V459),
            // By default the first release hid this fault, because the others took a minute to find the seed again.
            new ClusterCase(
                "the only seed restarts after an event",
                Restarts.HeardOnce,
                Restarts.RestartSeedAsync
            )
                .Except(V297, Restarts.HeardAgain)
                .Except(V459, Restarts.HeardAgain),
            new ClusterCase(
                "no packet gets through for 20 seconds",
                Blackout.RunsOnce,
                Blackout.PlayAsync
            ).Except(V459, Blackout.RunsAtSeveral),
            .. OwnNames,
            .. ChangedDefaults,
        ];

    /// <summary>An application uses a route or a tag whose name a later release uses too.</summary>
    private static IReadOnlyList<Case> OwnNames =>
        [
            new ClusterCase(
                "an application has routes of its own below the dashboard",
                OwnRoutes.Answer,
                OwnRoutes.AskAsync
            ).Except(V698, OwnRoutes.Fail),
            new ClusterCase(
                "an instance has its own tag not-ready=no",
                SecondInstance.IsCalled,
                SecondInstance.CallWithOwnTagAsync
            ).Except(V698, SecondInstance.IsNotCalled),
            new ClusterCase(
                "an unhealthy instance has its own tags not-ready and standby.region",
                SecondInstance.KeepsTags,
                SecondInstance.StartWithOwnTagsAndFailingCheckAsync
            ).Except(V698, SecondInstance.LosesTags),
        ];

    /// <summary>The releases contradict each other. The later behaviour stays, and a setting gives the earlier one.</summary>
    private static IReadOnlyList<Case> ChangedDefaults =>
        [
            new ClusterCase(
                "a health check that is not about readiness fails at one instance",
                SecondInstance.IsNotCalled,
                stop => SecondInstance.CallWithFailingCheckAsync(turnsChecksOff: false, stop)
            )
                .Except(V297, SecondInstance.IsCalled)
                .Except(V459, SecondInstance.IsCalled),
            new ClusterCase(
                "a health check fails at an instance whose predicate of readiness chooses none",
                SecondInstance.IsCalled,
                stop => SecondInstance.CallWithFailingCheckAsync(turnsChecksOff: true, stop)
            ),
            new ClusterCase(
                "an instance removes a key from a keyed cache",
                KeyedCache.Loses,
                stop => KeyedCache.RemoveAsync(includesKeyedCaches: true, stop)
            )
                .Except(V297, KeyedCache.IsMissing)
                .Except(V459, KeyedCache.Keeps),
            new ClusterCase(
                "an instance removes a key from a keyed cache, and IncludeKeyedCaches is false",
                KeyedCache.Keeps,
                stop => KeyedCache.RemoveAsync(includesKeyedCaches: false, stop)
            )
                .Except(V297, KeyedCache.IsMissing)
                .Except(V698, KeyedCache.Loses),
        ];
}
