namespace Swim.Compatibility.Tests.Mixed;

/// <summary>An update of real members one after the other, and the way back, while the cluster works.</summary>
[Collection(nameof(MixedClusters))]
public sealed class RollingUpdateTests
{
    private const int Members = 5;

    private static readonly ReleasedProgram Old = ReleasedProgram.Previous;
    private static readonly ReleasedProgram New = ReleasedProgram.Today;

    [Fact]
    public async Task A_rolling_update_and_the_way_back_lose_no_member_event_state_or_answer()
    {
        await using var cluster = new RollingCluster();
        await cluster.StartAsync([.. Enumerable.Repeat(Old, Members)]);
        await cluster.RestartAsync(1, New);
        await cluster.RestartAsync(2, New);

        await Task.WhenAll(cluster.RotateAsync(1), TalkAsync(cluster, "mixed"));
        await cluster.CompareOwnersAsync("Rendezvous");
        await cluster.CompareOwnersAsync("BoundedRing");

        for (var number = 3; number <= Members; number++)
        {
            await cluster.RestartAsync(number, New);
        }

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
