using System.Diagnostics;

namespace Swim.Host;

/// <content>The steps of one send, publish or call: starting its span, choosing its receiver, and waiting for its result.</content>
internal sealed partial class NodeMessenger
{
    private static readonly TimeSpan ResolveInterval = TimeSpan.FromMilliseconds(50);

    private ulong _lastCallId;

    /// <summary>Runs a send, a publish or a call, without validating the arguments. Returns the reply of a call.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> TransmitAsync(
        RecordKind kind,
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var span = StartSpan(kind, name);
        long? began = Telemetry.MeasuresTime ? Clock.GetTimestamp() : null;
        Transmission? transmission = null;
        Exception? failure = null;

        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            transmission = Prepare(kind, target, name, payload);
            var ending = target.Resolver is { } resolver
                ? TransmitToChosenAsync(resolver, transmission, timeout, cancellationToken)
                : TransmitOnceAsync(transmission, timeout, cancellationToken);
            return await ending.ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            failure = exception;
            throw;
        }
        finally
        {
            Count(kind, name, transmission?.Receiver, began, span, failure);
        }
    }

    private static string OperationOf(RecordKind kind) =>
        kind switch
        {
            RecordKind.Call => "call",
            RecordKind.Sent => "send",
            _ => "publish",
        };

    private static Activity? StartSpan(RecordKind kind, string name) =>
        IsReserved(name)
            ? null
            : MessageTelemetry.StartSending(OperationOf(kind), name, kind == RecordKind.Call);

    private Transmission Prepare(
        RecordKind kind,
        MessageTarget target,
        string name,
        ReadOnlyMemory<byte> payload
    )
    {
        var callId = kind == RecordKind.Call ? Interlocked.Increment(ref _lastCallId) : 0;
        var trace = MessageTracing.Current(withBaggage: !IsReserved(name));
        var record = ChannelRecords.Message(kind, callId, name, trace, payload.Span);
        return new Transmission(kind, target, name, callId, record)
        {
            Baggage = ChannelRecords.Baggage(trace),
        };
    }

    private void Count(
        RecordKind kind,
        string name,
        NodeIdentity? receiver,
        long? began,
        Activity? span,
        Exception? failure
    )
    {
        var server = kind == RecordKind.Published ? Telemetry.Self : receiver;
        MessageTelemetry.SetServer(span, server);

        if (failure is not null)
        {
            span?.SetStatus(ActivityStatusCode.Error, failure.Message)
                .SetTag("error.type", ErrorType(failure));
        }

        var duration = began is { } at ? Clock.GetElapsedTime(at) : default;
        Telemetry.Sent(OperationOf(kind), name, server, ErrorType(failure), duration);
    }

    private ValueTask<ReadOnlyMemory<byte>> TransmitOnceAsync(
        Transmission transmission,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        Activate();
        using var scope = Driver.EnterForMessage();
        scope.Messenger.Transmissions.Begin(transmission, timeout);

        if (transmission.HasEnded)
        {
            return transmission.Failure is { } failure
                ? ValueTask.FromException<ReadOnlyMemory<byte>>(failure)
                : default;
        }

        var ended = new TransmissionTask(this, transmission, cancellationToken).Task;
        TestHost?.NoteWait(
            ended,
            $"the direct message {transmission.Name}",
            NeedsOnlyTime(TestHost, transmission)
        );
        return new(ended);
    }

    /// <summary>Whether no handler can get the message in a test, so that only a timeout or a verdict on its receiver ends the wait.</summary>
    private static bool NeedsOnlyTime(ITestHost host, Transmission transmission) =>
        transmission.Receiver is { EndPoint: var receiver }
        && (host.IsSeparatedFrom(receiver) || host.Traffic.HasEnded(receiver));

    /// <summary>
    /// Sends to the member that a resolver chooses. The resolver may name a member that has just gone, because it learns of that a moment later. So
    /// the resolver is asked again, as long as the message cannot have been handled and time is left.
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
            unaddressed.Receiver = member;

            try
            {
                return await TransmitOnceAsync(unaddressed.To(member, timeout), TimeLeft(), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (SwimMessageException exception)
                when (exception is { Error: MessageError.MemberGone, MayHaveBeenHandled: false }
                    && TimeLeft() > ResolveInterval
                )
            {
                await Task.Delay(ResolveInterval, Clock, cancellationToken).ConfigureAwait(false);
            }
        }

        TimeSpan TimeLeft() => TimeSpan.FromTicks(Math.Max(1, (timeout - Clock.GetElapsedTime(began)).Ticks));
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
            await Pool.CancelAsync(abandoned).ConfigureAwait(false);
        }
    }
}
