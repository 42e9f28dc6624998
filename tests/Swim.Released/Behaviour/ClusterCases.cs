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
                stop => Restarts.RestartOwnerAsync(keepsAddress: true, stop)
            ).Except(V459, Restarts.KeysMove),
            // The first release places keys by addresses, so a new address takes keys from all members.
            new ClusterCase(
                "a named member crashes and is back at a new address",
                Restarts.KeysStay,
                stop => Restarts.RestartOwnerAsync(keepsAddress: false, stop)
            )
                .Except(V297, Restarts.KeysMove)
                .Except(V459, Restarts.KeysMove),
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
        ];

    private sealed record ClusterCase(
        string Name,
        string Expected,
        Func<CancellationToken, Task<string>> Play
    ) : Case(Name, Expected)
    {
        protected override async Task<(string Outcome, string Detail)> PlayAsync(CancellationToken stop) =>
            (await Play(stop), "");
    }
}
