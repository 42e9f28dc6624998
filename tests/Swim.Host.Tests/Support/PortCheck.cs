namespace Swim.Host.Tests.Support;

/// <summary>Checks real UDP ports as a member does.</summary>
internal static class PortCheck
{
    public static async Task<bool> IsClosedAsync(IPEndPoint port)
    {
        var result = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        UdpPortCheck.Check(new CheckUdpPort(port), new SocketThread(), result.SetResult);
        return (bool)await result.Task.WaitAsync(Deadline.Token);
    }
}
