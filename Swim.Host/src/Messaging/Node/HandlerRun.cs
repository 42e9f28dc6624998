using System.Diagnostics;
using System.Globalization;

namespace Swim.Host;

/// <summary>Gives the messages of one subscription to a handler, with a span for each, and turns its exceptions into failed calls.</summary>
internal sealed class HandlerRun(NodeMessenger messenger, IMessageHandler handler)
{
    public async Task RunAsync(ISwimSubscription subscription, CancellationToken stop)
    {
        // Messages may be queued already, and the caller must not have to wait for their handlers.
        await Task.Delay(TimeSpan.Zero, stop).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

        // Each message has its own trace, which must not become a child of the activity that started this run.
        Activity.Current = null;

        var running = new RunningCalls(messenger.Options, messenger.Clock, messenger.Logger);

        await foreach (var message in subscription.WithCancellation(stop).ConfigureAwait(false))
        {
            if (message.Kind == SwimMessageKind.Call)
            {
                await running.AddAsync(message, stop).ConfigureAwait(false);
                _ = HandleCallAsync(message, running, stop);
            }
            else
            {
                await HandleAsync(message, stop).ConfigureAwait(false);
            }
        }

        await running.WaitForAllAsync(stop).ConfigureAwait(false);
    }

    private async Task HandleCallAsync(SwimMessage call, RunningCalls running, CancellationToken stop)
    {
        // Calls run beside each other, also if their handler blocks.
        await Pool.Yield();

        try
        {
            using var aborted = CancellationTokenSource.CreateLinkedTokenSource(call.CallAborted, stop);
            await HandleAsync(call, aborted.Token).ConfigureAwait(false);
            call.Reply(ReadOnlyMemory<byte>.Empty);
        }
        finally
        {
            running.Remove(call);
        }
    }

    private async ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
    {
        if (message.Kind == SwimMessageKind.Gap)
        {
            var count = message.Missed?.ToString(CultureInfo.InvariantCulture) ?? "an unknown number";
            Log.MessagesMissed(messenger.Logger, message.Name, message.Sender, count);
        }

        using var span =
            message.IsMark || NodeMessenger.IsReserved(message.Name)
                ? null
                : MessageTracing.StartProcessing(messenger.Telemetry, message);
        long? began =
            messenger.Telemetry.MeasuresTime && !message.IsMark ? messenger.Clock.GetTimestamp() : null;
        Exception? failure = null;

        try
        {
            if (message.IsMark)
            {
                await handler.HandleMarkAsync(message, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                await handler.HandleAsync(message, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            failure = exception;
            span.Fail(exception);
            message.Fail($"{exception.GetType().Name}: {exception.Message}");

            if (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                Log.MessageHandlerFailed(messenger.Logger, exception, message.Name, message.Sender);
            }
        }

        if (began is { } at)
        {
            messenger.Telemetry.Processed(
                message.Name,
                failure?.GetType().FullName,
                messenger.Clock.GetElapsedTime(at)
            );
        }
    }
}
