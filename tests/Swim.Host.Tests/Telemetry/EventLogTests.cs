namespace Swim.Host.Tests;

/// <summary>What the log says of events.</summary>
public sealed class EventLogTests
{
    [Fact]
    public void Each_change_of_a_record_is_one_entry()
    {
        var cluster = new VirtualCluster();
        var config = SwimConfig.Lan() with { RemoveDownAfter = TimeSpan.FromSeconds(1) };
        var (one, teller) = (cluster.Start(Defaults with { Config = config }), cluster.Add());
        var other = new NodeIdentity(cluster.Add().EndPoint, 1);
        Tell(other, 0, MemberStatus.Alive);
        Tell(other, 0, MemberStatus.Suspect);
        Tell(other, 1, MemberStatus.Alive);
        Tell(other, 2, MemberStatus.Alive);
        Tell(other, ushort.MaxValue, MemberStatus.Down);
        Tell(one.Identity, 0, MemberStatus.Suspect);
        Tell(one.Identity, 1, MemberStatus.Down);
        cluster.Run(1.1);

        Says(TestLog.Suspected, LogLevel.Information, $"Member suspected: {other.EndPoint} (Gossip)");
        Says(TestLog.Refuted, LogLevel.Information, $"Member refuted: {other.EndPoint} is alive");
        Says(TestLog.Updated, LogLevel.Debug, $"Member updated: {other.EndPoint} Alive at 2");
        Says(TestLog.MemberLeft, LogLevel.Information, $"Member left: {other.EndPoint}");
        Says(TestLog.Forgotten, LogLevel.Debug, $"Member forgotten: {other.EndPoint}");
        Says(
            TestLog.SelfRefutedAtStart,
            LogLevel.Information,
            $"{one.EndPoint} was suspected during its start, and refuted it"
        );
        Says(
            TestLog.SelfRefuted,
            LogLevel.Warning,
            $"{one.EndPoint} was suspected or declared down, and refuted it. If this repeats, check its CPU and its network"
        );

        void Tell(NodeIdentity member, ushort incarnation, MemberStatus status) =>
            one.Hears(teller, [new(member, incarnation, status, null)]);

        void Says(int id, LogLevel level, string message) =>
            Assert.Equal(
                [(level, message)],
                one.Process.Log.Entries(id).Select(entry => (entry.Level, entry.Message))
            );
    }

    [Fact]
    public void A_first_suspicion_after_the_start_is_a_warning()
    {
        var cluster = new VirtualCluster();
        var one = cluster.Start();
        cluster.Run(61);

        one.Hears(cluster.Add(), [new(one.Identity, 0, MemberStatus.Suspect, null)]);

        Assert.Equal((1, 0), (one.Logged(TestLog.SelfRefuted), one.Logged(TestLog.SelfRefutedAtStart)));
    }
}
