using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>
/// Stalls the reader of a backplane, by holding the lock of its extension on a separate thread. Sends do not need that lock, so they continue.
/// </summary>
public sealed class ReaderTap(HubServer server) : IAsyncDisposable
{
    private TaskCompletionSource<Func<SwimMessage, bool>?> _resumed = new();
    private Task _holding = Task.CompletedTask;

    public Task PauseAsync()
    {
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _resumed = new();
        _holding = Task.Factory.StartNew(
            () => Hold(held),
            CancellationToken.None,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default
        );
        return held.Task.Within("the reader is stalled");
    }

    /// <param name="loses">Chooses one message that is replaced by a gap; null for none.</param>
    public Task ResumeAsync(Func<SwimMessage, bool>? loses = null)
    {
        _resumed.TrySetResult(loses);
        return _holding;
    }

    public ValueTask DisposeAsync() => new(ResumeAsync());

    private void Hold(TaskCompletionSource held)
    {
        var driver = server.Backplane.Driver;
        using var scope = driver.Enter();
        var extension = scope.Extension;
        held.SetResult();

        if (_resumed.Task.Result is { } loses)
        {
            Assert.True(SpinWait.SpinUntil(ReadOne, TimeSpan.FromSeconds(30)), "No message was lost.");
        }

        bool ReadOne()
        {
            if (((ITopicReader)driver.Topic).Read() is not { } message)
            {
                return false;
            }

            var isLost = loses(message);
            extension.Received(
                isLost ? new(SwimMessageKind.Gap, message.Name, message.Sender, default) : message
            );
            return isLost;
        }
    }
}
