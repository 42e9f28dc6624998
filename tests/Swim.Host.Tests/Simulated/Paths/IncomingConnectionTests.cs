namespace Swim.Host.Tests.Simulated;

/// <summary>The connections of members, which do not count against the limit of their address.</summary>
public sealed class IncomingConnectionTests : PathTest
{
    /// <summary>With a key, the first packet of a sender waits for a handshake, and is accepted later.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_packet_shows_that_a_connection_is_from_a_member(bool hasKeys)
    {
        var all = Cluster.Form(12, OptionsOf(hasKeys));
        var asked = all[^1];

        foreach (var asker in all[..^1])
        {
            asker.Process.Call(_ => asker.Member.AnnounceOverStream(asked.Identity));
        }

        Cluster.Run(0.1);

        Assert.InRange(asked.Process.Transport.Incoming.Count(), 11, 22);
        Assert.All(asked.Process.Transport.Incoming, connection => Assert.True(connection.IsFromMember));
    }
}
