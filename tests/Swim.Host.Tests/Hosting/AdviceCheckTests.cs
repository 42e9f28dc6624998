namespace Swim.Host.Tests;

/// <summary>A check that is only advice is logged, and gives no hint, so that a deployment that has passed before still does.</summary>
public sealed class AdviceCheckTests
{
    private const int Advice = 62;

    [Theory]
    [InlineData("", true)]
    [InlineData("name", false)]
    [InlineData("key", false)]
    [InlineData("no seeds", false)]
    [InlineData("loopback", false)]
    [InlineData("Development", false)]
    [InlineData("acknowledged", false)]
    public void The_default_name_without_a_key_is_logged_for_a_deployed_member(
        string difference,
        bool isLogged
    )
    {
        var (log, hinted) = (new TestLog(), new List<string>());
        var board = new CheckBoard(log, (id, text) => hinted.AddRange(text is null ? [] : [id]))
        {
            IsDevelopment = difference == "Development",
        };
        var local = IPEndPoint.Parse(difference == "loopback" ? "127.0.0.1:7946" : "192.0.2.1:7946");
        var options = new SwimNodeOptions
        {
            BindEndPoint = local,
            Seeds = difference == "no seeds" ? [] : [SeedAddress.Parse("192.0.2.2:7946")],
            ClusterName = difference == "name" ? "staging" : SwimNodeOptions.DefaultClusterName,
            Keys = difference == "key" ? [new VirtualCluster().DrawKey()] : [],
        };

        MemberChecks.Run(options, local, board);
        board.Open(difference == "acknowledged" ? ["default-name"] : []);
        board.GiveHints();

        Assert.Equal(isLogged ? ["default-name"] : [], log.Entries(Advice).Select(one => IdOf(one.Message)));
        Assert.DoesNotContain("default-name", log.Entries(84).Select(one => IdOf(one.Message)));
        Assert.DoesNotContain("default-name", hinted);
        Assert.Equal(isLogged ? ["default-name"] : [], board.ReadAdvice().Select(one => one.Id));
    }

    private static string IdOf(string finding) => finding.Split(':')[0];
}
