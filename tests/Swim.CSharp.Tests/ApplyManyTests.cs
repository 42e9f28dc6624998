namespace Swim.CSharp.Tests;

/// <summary>foca's <c>apply_many</c> and <c>iter_membership_state</c>: state replication (R3.4).</summary>
public sealed class ApplyManyTests
{
    [Fact]
    public void A_state_that_was_saved_restores_a_new_instance()
    {
        var before = new Driver().Knowing([.. Nodes.Crowd(first: 10, count: 50), Nodes.Down(Nodes.At(90))]);

        var after = new Driver(identity: Nodes.At(1, generation: 2));
        Transfer(before, after);

        Assert.Equal(Known(before), Known(after));
        Assert.Equal(50, after.Instance.MemberCount);
        Assert.Equal(0, after.Instance.UpdatesBacklog);
        Assert.Equal(ConnectionState.Active, after.Instance.ConnectionState);
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 0)]
    public void What_is_new_waits_to_be_disseminated_if_so_asked(bool broadcast, int backlog)
    {
        var driver = new Driver();
        driver.Instance.ApplyMany(Nodes.Crowd(first: 2, count: 3), broadcast, driver.Runtime);
        Assert.Equal(backlog, driver.Instance.UpdatesBacklog);
    }

    [Fact]
    public void What_is_no_record_is_refused_and_the_rest_of_its_batch_with_it()
    {
        var driver = new Driver();
        var good = Nodes.Alive(Nodes.At(2));
        var bad = new MemberRecord<NodeIdentity>(Nodes.At(3), 0, (MemberStatus)3, null);

        Assert.Throws<ArgumentException>(() =>
            driver.Instance.ApplyMany([good, bad], disseminate: true, driver.Runtime)
        );

        Assert.Empty(driver.Instance.MembershipState);
        Assert.Equal(0, driver.Runtime.Backlog);
    }

    private static void Transfer(Driver from, Driver to) =>
        to.Instance.ApplyMany(from.Instance.MembershipState, disseminate: false, to.Runtime);

    private static IEnumerable<MemberRecord<NodeIdentity>> Known(Driver driver) =>
        driver.Instance.MembershipState.OrderBy(
            member => member.Identity.EndPoint.Address.ToString(),
            StringComparer.Ordinal
        );
}
