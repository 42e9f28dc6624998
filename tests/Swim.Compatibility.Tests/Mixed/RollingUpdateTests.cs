namespace Swim.Compatibility.Tests.Mixed;

/// <summary>An update of real members one after the other, and the way back, while the cluster works.</summary>
[Collection(nameof(MixedClusters))]
public sealed class RollingUpdateTests
{
    private static readonly string Old = ReleasedProgram.WithReleasedLibraries;
    private static readonly string New = ReleasedProgram.WithLibrariesOfToday;

    [Fact]
    public async Task A_rolling_update_and_the_way_back_lose_no_member_event_state_or_answer()
    {
        await using var cluster = new RollingCluster();
        await cluster.StartAsync(Old, 5);
        await cluster.RestartAsync(1, New);
        await cluster.RestartAsync(2, New);

        await Task.WhenAll(cluster.RotateAsync(1), TalkAsync(cluster, "mixed"));

        await cluster.RestartAsync(3, New);
        await cluster.RestartAsync(4, New);
        await cluster.RestartAsync(5, New);
        await cluster.SayAsync("updated");

        await cluster.KillAsync(5);
        await cluster.RestartAsync(1, Old);
        await cluster.LeaveAsync(4);
        await cluster.RestartAsync(2, Old);
        await TalkAsync(cluster, "back");
        await cluster.AgreeAsync();
        await cluster.CompareOwnersAsync("Rendezvous");
        await cluster.CompareOwnersAsync("BoundedRing");
    }

    private static async Task TalkAsync(RollingCluster cluster, string value)
    {
        await cluster.SayAsync(value);
        await cluster.QueryAsync();
    }
}
