namespace Swim.CSharp.Tests;

/// <summary>foca's <c>announce</c>: Announce, Feed, and being a member (R8.1, R8.5, R9.3).</summary>
public sealed class JoinTests
{
    [Fact]
    public void Two_instances_find_each_other()
    {
        var two = new TwoInstances();
        two.Join();
        var (first, second) = (two.First, two.Second);

        Assert.Equal([Nodes.Alive(second.Instance.Identity)], first.Instance.Members);
        Assert.Equal([Nodes.Alive(first.Instance.Identity)], second.Instance.Members);
        Assert.Equal([SwimEventKind.MemberUp, SwimEventKind.Active], first.Kinds);
        Assert.Equal([SwimEventKind.MemberUp, SwimEventKind.Active], second.Kinds);
        Assert.Empty(first.Errors);
        Assert.Empty(second.Errors);
        Assert.Equal(second.Instance.Identity, first.Events[0].Event.Identity);
        Assert.Equal(first.Instance.Identity, first.Events[1].Event.Identity);
    }
}
