namespace Swim.Host;

/// <summary>
/// The task of a transmission that has to wait. It completes on the scheduler, because the caller's code must not run under the messenger's lock.
/// </summary>
internal sealed class TransmissionTask : TaskCompletionSource<ReadOnlyMemory<byte>>
{
    private readonly NodeMessenger _messenger;
    private readonly Transmission _transmission;
    private readonly CancellationTokenRegistration _cancellation;

    /// <summary>The caller must hold the messenger's lock, so that the transmission cannot end meanwhile.</summary>
    public TransmissionTask(NodeMessenger messenger, Transmission transmission, CancellationToken token)
    {
        _messenger = messenger;
        _transmission = transmission;

        // A token that is cancelled already ends the transmission within this call.
        _cancellation = token.UnsafeRegister(static (task, by) => ((TransmissionTask)task!).Cancel(by), this);
        transmission.Ended = OnEnded;

        if (transmission.HasEnded)
        {
            OnEnded();
        }
    }

    private void OnEnded() => _messenger.Scheduler.Post(Complete);

    private void Complete()
    {
        _cancellation.Unregister();

        if (_transmission.Failure is { } failure)
        {
            SetException(failure);
        }
        else
        {
            SetResult(_transmission.Reply);
        }
    }

    private void Cancel(CancellationToken token)
    {
        using var scope = _messenger.Driver.Enter();
        scope.Messenger.Transmissions.Cancel(_transmission, new OperationCanceledException(token));
    }
}
