using System.Diagnostics;
using System.Text;

namespace Swim.Host;

/// <content>The way of one send, publish or call: its span, its receiver, and the wait for its end.</content>
internal sealed partial class NodeMessenger
{
    private static readonly TimeSpan ResolvePause = TimeSpan.FromMilliseconds(50);

    private ulong _lastCallId;

    private static TraceHeaders CurrentTrace() =>
        Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id, TraceStateString: var state }
            ? new(
                id,
                state is not null && Encoding.UTF8.GetByteCount(state) <= TraceHeaders.MaxSize ? state : ""
            )
            : TraceHeaders.None;

    /// <summary>It checks no argument.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> TransmitAsync(
        RecordKind kind,
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var isCall = kind == RecordKind.Call;
        var operation =
            isCall ? "call"
            : kind == RecordKind.Sent ? "send"
            : "publish";
        using var span = IsReserved(name) ? null : MessageTelemetry.StartSending(operation, name, isCall);
        long? began = Telemetry.MeasuresTime ? Clock.GetTimestamp() : null;
        Exception? failure = null;

        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var callId = isCall ? Interlocked.Increment(ref _lastCallId) : 0;
            var record = ChannelRecords.Message(kind, callId, name, CurrentTrace(), payload.Span);

            var ending = target.Resolver is { } resolver
                ? TransmitToChosenAsync(
                    resolver,
                    new(kind, default, name, callId, record),
                    timeout,
                    cancellationToken
                )
                : TransmitOnceAsync(new(kind, target, name, callId, record), timeout, cancellationToken);
            return await ending.ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            failure = exception;
            span?.SetStatus(ActivityStatusCode.Error, exception.Message)
                .SetTag("error.type", ErrorType(exception));
            throw;
        }
        finally
        {
            Telemetry.Sent(
                operation,
                name,
                ErrorType(failure),
                began is { } at ? Clock.GetElapsedTime(at) : default
            );
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>> TransmitOnceAsync(
        Transmission transmission,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (Begin(transmission, timeout) is not { } ending)
        {
            return default;
        }

        using var registration = cancellationToken.UnsafeRegister(Cancel, transmission);
        return await ending.ConfigureAwait(false);
    }

    /// <summary>
    /// A resolver may name a member that has just gone, because it learns of that a moment later. So it is asked again, as long as nothing can
    /// have been handled and time is left.
    /// </summary>
    private async ValueTask<ReadOnlyMemory<byte>> TransmitToChosenAsync(
        Func<CancellationToken, ValueTask<NodeIdentity>> resolver,
        Transmission unaddressed,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var began = Clock.GetTimestamp();

        while (true)
        {
            var member = await ResolveAsync(resolver, unaddressed.Name, TimeLeft(), cancellationToken)
                .ConfigureAwait(false);

            try
            {
                return await TransmitOnceAsync(unaddressed.To(member), TimeLeft(), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (SwimMessageException exception)
                when (exception is { Error: MessageError.MemberGone, MayHaveBeenHandled: false }
                    && TimeLeft() > ResolvePause
                )
            {
                await Task.Delay(ResolvePause, Clock, cancellationToken).ConfigureAwait(false);
            }
        }

        TimeSpan TimeLeft() => TimeSpan.FromTicks(Math.Max(1, (timeout - Clock.GetElapsedTime(began)).Ticks));
    }

    /// <summary>Returns null if it has succeeded at once.</summary>
    private Task<ReadOnlyMemory<byte>>? Begin(Transmission transmission, TimeSpan timeout)
    {
        Activate();
        using var turn = Driver.Enter();
        turn.Messenger.Begin(transmission, timeout);

        return !transmission.HasEnded ? EndOf(transmission)
            : transmission.Failure is { } failure ? Task.FromException<ReadOnlyMemory<byte>>(failure)
            : null;
    }

    /// <summary>The task completes on the scheduler, because the caller's code must not run under the messenger's lock.</summary>
    private Task<ReadOnlyMemory<byte>> EndOf(Transmission transmission)
    {
        var ended = new TaskCompletionSource<ReadOnlyMemory<byte>>();
        transmission.Ended = () => Scheduler.Post(Complete);
        return ended.Task;

        void Complete()
        {
            if (transmission.Failure is { } failure)
            {
                ended.SetException(failure);
            }
            else
            {
                ended.SetResult(transmission.Reply);
            }
        }
    }

    private void Cancel(object? transmission, CancellationToken cancellationToken)
    {
        using var turn = Driver.Enter();
        turn.Messenger.Cancel((Transmission)transmission!, new OperationCanceledException(cancellationToken));
    }

    private async ValueTask<NodeIdentity> ResolveAsync(
        Func<CancellationToken, ValueTask<NodeIdentity>> resolver,
        string name,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var abandoned = new CancellationTokenSource();
        var resolving = resolver(abandoned.Token);

        if (resolving.IsCompletedSuccessfully)
        {
            return resolving.Result;
        }

        try
        {
            return await resolving
                .AsTask()
                .WaitAsync(timeout, Clock, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw MessageErrors.NotResolved(name);
        }
        finally
        {
            await abandoned.CancelAsync().ConfigureAwait(false);
        }
    }
}
