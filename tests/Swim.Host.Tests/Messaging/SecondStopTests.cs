namespace Swim.Host.Tests;

/// <summary>A host that is stopped while it is already stopping, as by <c>RunAsync</c> and a call of <c>StopAsync</c>.</summary>
public sealed class SecondStopTests
{
    [Fact]
    public async Task A_second_stop_does_not_cut_off_the_reply_for_which_the_first_waits()
    {
        var began = new TaskCompletionSource();
        var release = new TaskCompletionSource();
        await using var server = await TestHost
            .Create(swim => swim.AddMessageHandler("wait", WaitAsync))
            .StartedAsync();
        await using var client = await TestHost.Create(_ => { }, server.Cluster).StartedAsync();
        var caller = client.Services.GetRequiredService<ISwimMessenger>();
        var service = server.Services.GetSwimService("");
        await MessengerTests.KnowsAsync(caller, "wait");
        await server.Cluster.SeesAsync(1);
        var reply = caller.CallAsync(
            server.Cluster.Identity,
            "wait",
            "done",
            Deadline.Generous,
            Deadline.Token
        );
        await began.Task.Within("the call runs");
        var first = server.StopAsync(Deadline.Token);
        await Deadline.UntilAsync(() => service.Running is null, () => "the first stop disposes the node");

        var second = service.StoppedAsync(Deadline.Token);
        release.SetResult();

        Assert.Equal("done", await reply.Within("the reply"));
        await Task.WhenAll(first, second).Within("both stops end");

        async ValueTask WaitAsync(IServiceProvider services, SwimMessage call, CancellationToken token)
        {
            began.SetResult();
            await release.Task.WaitAsync(token);
            call.Reply(call.Payload);
        }
    }
}
