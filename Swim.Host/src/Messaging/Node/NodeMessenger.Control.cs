using System.Diagnostics;

namespace Swim.Host;

/// <content>
/// The messages and calls that extensions make under their locks. They use callbacks, because a task's continuation may need the thread pool
/// (R20.13).
/// </content>
internal sealed partial class NodeMessenger
{
    /// <summary>Begins a send, a publish or a call, without validating the arguments.</summary>
    /// <param name="name">The name of the topic.</param>
    /// <param name="message">What to send.</param>
    /// <param name="post">Runs a callback later. It is called under the messenger's lock.</param>
    /// <param name="ended">Receives the result through <paramref name="post"/>, unless the message is accepted at once.</param>
    public void Transmit(string name, TopicMessage message, Action<Action> post, Action<CallEnd> ended)
    {
        var outer = Activity.Current;
        var span = StartSpan(message.Kind, name);
        long? began = Telemetry.MeasuresTime ? Clock.GetTimestamp() : null;
        var transmission = Prepare(message.Kind, message.To, name, message.Payload);
        var timeout = message.Timeout
            ?? (message.Kind == RecordKind.Call ? Options.CallTimeout : Options.SendTimeout);
        Activity.Current = outer;
        Activate();

        using (var scope = Driver.Enter())
        {
            scope.Messenger.Transmissions.Begin(transmission, timeout);

            if (!transmission.HasEnded)
            {
                transmission.Ended = () => post(Report);
                return;
            }
        }

        if (transmission.Failure is null && message.Kind != RecordKind.Call)
        {
            Measure();
        }
        else
        {
            post(Report);
        }

        void Report()
        {
            Measure();
            ended(transmission.Failure is { } failure ? new(null, failure) : new(transmission.Reply, null));
        }

        void Measure()
        {
            Count(message.Kind, name, transmission.Receiver, began, span, transmission.Failure);

            // The span is disposed on the scheduler, because that runs the application's exporters.
            if (span is not null)
            {
                span.SetEndTime(DateTime.UtcNow);
                Scheduler.Post(span.Dispose);
            }
        }
    }
}
