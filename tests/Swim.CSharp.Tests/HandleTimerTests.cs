namespace Swim.CSharp.Tests;

/// <summary>foca's <c>handle_timer</c>: errors and misuse (R4.5, R7).</summary>
public sealed class HandleTimerTests
{
    private static readonly NodeIdentity Peer = Nodes.At(2);

    private readonly Driver _driver = new();

    public HandleTimerTests() =>
        _driver.Instance.ApplyMany([Nodes.Alive(Peer, 4)], disseminate: false, _driver.Runtime);

    [Fact]
    public void A_timer_of_another_instance_finds_this_one_not_connected()
    {
        var idle = new Driver();
        var foreign = _driver.Timer("ProbeRandomMember");
        Assert.Equal(SwimError.NotConnected, idle.Instance.HandleTimer(foreign.Timer, idle.Runtime));
        Assert.Equal(0, idle.Runtime.Backlog);
    }

    [Fact]
    public void The_default_timer_is_misuse()
    {
        var exception = Assert.Throws<ArgumentException>(() =>
            _driver.Instance.HandleTimer(default, _driver.Runtime)
        );
        Assert.Equal("timer", exception.ParamName);
        var genuine = _driver.Timer("ProbeRandomMember");
        var missing = Assert.Throws<ArgumentNullException>(() =>
            _driver.Instance.HandleTimer(genuine.Timer, null!)
        );
        Assert.Equal("runtime", missing.ParamName);
    }
}
