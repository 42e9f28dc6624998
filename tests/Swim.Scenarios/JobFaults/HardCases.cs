namespace Swim.Scenarios.JobFaults;

/// <summary>Makes the faults in which the mode and the witness decide between an overlap and a wait. All are aimed at the holder.</summary>
internal sealed class HardCases(Scene scene)
{
    private const int SecondsUntilDeployment = 30;
    private const int MaxPauseInDeployment = 5;

    private static readonly TimeSpan TimeUntilReuse = TimeSpan.FromSeconds(2);

    /// <summary>The faults. The fault after which a cluster may have to be replaced comes last.</summary>
    public static Fault[] Faults { get; } =
    [
        new("long-partition", 180, "the holder is in the minority, or in a half of two", scene =>
            scene.HolderInMinorityAsync()
        ),
        new(
            "loss-then-deployment",
            null,
            $"the holder's machine is lost, and {SecondsUntilDeployment} s later the others restart in turn",
            scene => new HardCases(scene).LossThenDeploymentAsync(),
            MinSize: 3
        ),
        new("reused-address", 40, "the holder is unplugged, and another machine gets its address", scene =>
            new HardCases(scene).ReuseAddressAsync()
        ),
        new("reject-all", 40, "a firewall rejects TCP and UDP around the holder", scene =>
            new HardCases(scene).RejectAllAsync()
        ),
        new(
            "hidden-crash",
            null,
            "the holder gets SIGKILL, and its machine sends no ICMP, reset or FIN",
            scene => new HardCases(scene).HideCrashAsync()
        ),
    ];

    private Cluster Cluster => scene.Cluster;

    private Network Network => Cluster.Network;

    /// <summary>
    /// What is allowed when the holder only seems to have crashed. Members that trust the signs of a crash may both run the job, and may both give it
    /// up when they meet.
    /// </summary>
    private Expectation SeemsEnded =>
        Cluster.Setup.TrustsSigns ? Expectation.SilentLoss with { MayOverlap = true } : scene.HolderIsCutOff;

    private async Task<Expectation> LossThenDeploymentAsync()
    {
        var deployment = Task.Delay(TimeSpan.FromSeconds(SecondsUntilDeployment));
        var loss = await scene.PowerLossAsync();
        await deployment;
        Cluster.History.Note("the deployment begins");
        await scene.RestartInTurnAsync(scene.Others);
        return loss with { MaxLaterGap = MaxPauseInDeployment };
    }

    private async Task<Expectation> ReuseAddressAsync()
    {
        await Network.UnplugAsync([scene.Holder]);
        await Task.Delay(TimeUntilReuse);
        await Network.ReuseAddressAsync(scene.Holder, Cluster.SpareMachine);

        await scene.HoldAsync(
            Cluster.WaitAsync("the others send to the new owner of the address", 15, () =>
                scene.Others.All(other => Network.Resolves(other, scene.Holder, Cluster.SpareMachine))
            )
        );
        return SeemsEnded;
    }

    private async Task<Expectation> RejectAllAsync()
    {
        await scene.HoldAsync(Network.RejectAsync(scene.Holder, rejectsUdp: true));
        return SeemsEnded;
    }

    private async Task<Expectation> HideCrashAsync()
    {
        await Network.HideEndsAsync(scene.Holder);
        return await scene.AwaitSuccessorAsync(
            Cluster.KillAsync(scene.Holder),
            Expectation.SilentEnd(Cluster.Setup)
        );
    }
}
