namespace Swim.Host.Tests.Simulated;

/// <summary>A fault that lasts is logged when it begins and when it has ended.</summary>
public sealed class LogFloodTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void A_process_that_is_late_again_and_again_says_so_once_and_then_how_often()
    {
        var one = _cluster.Form(2)[0];

        for (var count = 0; count < 20; count++)
        {
            one.Process.Pause(1.6);
            _cluster.Run(5);
        }

        Assert.Equal((1, 0), (one.Logged(TestLog.RunsLate), one.Logged(TestLog.KeepsUp)));
        _cluster.Run(30);
        Assert.Matches(
            @"after 9\d s in which it ran late 20 ",
            Assert.Single(one.Process.Log.Entries(TestLog.KeepsUp)).Message
        );
        one.Process.Pause(2);
        _cluster.Run(3);
        Assert.Equal(2, one.Logged(TestLog.RunsLate));
    }

    [Fact]
    public void R14_4_a_process_that_waits_for_the_compiler_is_impaired_and_logs_nothing()
    {
        var one = _cluster.Form(2)[0];

        one.Process.Compile(2);
        _cluster.Run(2.1);
        Assert.True(one.Member.Snapshot.IsImpaired);
        _cluster.Run(60);

        Assert.False(one.Member.Snapshot.IsImpaired);
        Assert.Equal((0, 0), (one.Logged(TestLog.RunsLate), one.Logged(TestLog.KeepsUp)));
    }

    [Fact]
    public void Ten_minutes_in_which_all_fails_repeat_no_warning()
    {
        var one = _cluster.Add(
            Defaults with
            {
                Seeds = [SeedAddress.Parse("gone")],
                SeedProviders = [new ScriptedSeeds { Seeds = null }],
                MembersPath = "members",
                QueryHandlers = new Dictionary<string, QueryHandler>
                {
                    ["broken"] = (_, _) => throw new IOException(),
                },
            }
        );
        one.IsDiskFull = true;
        one.Start();

        for (var count = 0; count < 100; count++)
        {
            one.Ask("broken");
            _cluster.Run(5);
        }

        _cluster.Run(100);
        var entries = one.Process.Log.Entries();
        Assert.Equal(
            [21, 24, 26, 61, 70, 102],
            entries.Where(entry => entry.Level >= LogLevel.Warning).Select(entry => entry.Id).Order()
        );
        Assert.Single(entries, entry => entry.Message.Contains("100 times in 495 s"));
    }
}
