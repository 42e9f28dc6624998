namespace Swim.Host.Tests.Support;

/// <summary>Checks real UDP ports as a member does.</summary>
internal static class PortCheck
{
    public static async Task<bool> AreAllClosedAsync(params IPEndPoint[] ports)
    {
        var result = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        ClosedPorts.Check(new CheckPortsClosed(ports), new SocketThread(), result.SetResult);
        return (bool)await result.Task.WaitAsync(Deadline.Token);
    }
}
