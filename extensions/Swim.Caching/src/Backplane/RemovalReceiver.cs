using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// Handles all that arrives under the topic of a cache: removals, calls, and marks (R21.1, R21.3). A mark says that messages are missing or that their sender
/// is gone. A farewell is the mark of a sender that has stopped without losing any message.
/// </summary>
internal sealed class RemovalReceiver(
    IExtensionEffects effects,
    TrustedMemory memory,
    Absences absences,
    CatchUp catchUp,
    RemovalRelay relay,
    InstanceWaits waits
)
{
    public void Receive(SwimMessage message)
    {
        if (message.Kind == SwimMessageKind.Message)
        {
            ReceiveBatch(message);
        }
        else if (message.Kind == SwimMessageKind.Call)
        {
            Answer(message);
        }
        else
        {
            ReceiveMark(message);
        }
    }

    /// <summary>R21.7: clears the memory for an event with the cache's name, which an operator publishes.</summary>
    public void Receive(ClusterEvent request)
    {
        if (!request.IsGap)
        {
            memory.Clear(ClearReason.Requested, $"{NameOf(request.Publisher)} asked for that");
        }
    }

    private bool IsOwn(NodeIdentity sender) => sender == effects.View.Snapshot!.Identity;

    private string NameOf(NodeIdentity instance) => effects.View.NameOf(instance);

    private void ReceiveBatch(SwimMessage message)
    {
        if (CacheMessages.ReadBatch(message.Payload.Span, out var sentAt) is not { } removals)
        {
            memory.Clear(
                ClearReason.Requested,
                $"{NameOf(message.Sender)} sent a message that it cannot read"
            );
            return;
        }

        if (!IsOwn(message.Sender))
        {
            memory.Apply(removals, message.Sender);
            memory.Metrics.Arrived(sentAt, effects.Now.TimeOfDay);
            memory.History.Arrived(sentAt, effects.Now.TimeOfDay);
        }

        if ((CacheMessageKind)message.Payload.Span[0] == CacheMessageKind.Removals)
        {
            relay.Add(message.Sender, message.Payload);
        }
    }

    private void Answer(SwimMessage call)
    {
        if (call.Payload.Span is [(byte)CacheMessageKind.Confirm])
        {
            // The call follows the caller's removals in the queue, so those have been applied when it is read.
            effects.When(memory.Cache.Applied, _ => call.Reply(ReadOnlyMemory<byte>.Empty));
        }
        else if (call.Payload.Span is [(byte)CacheMessageKind.WhoIsAbsent])
        {
            call.Reply(CacheMessages.WriteAbsent(absences.Silent()));
        }
        else if (CacheMessages.ReadCatchUp(call.Payload.Span) is { } request)
        {
            AnswerCatchUp(call, request);
        }
        else
        {
            call.Fail($"The name {call.Name} belongs to a cache, which does not know this call.");
        }
    }

    private void AnswerCatchUp(SwimMessage call, CatchUpRequest request)
    {
        // The refusal keeps an instance that starts during a partition from trusting its memory.
        if (absences.Instances.Any(request.Needs))
        {
            call.Fail("An instance cannot be heard, and may still be running.");
            return;
        }

        relay.Answer(call, request);
    }

    private void ReceiveMark(SwimMessage mark)
    {
        var sender = mark.Sender;
        var hasEnded =
            mark.HasSenderSaidFarewell
            || (mark.HasSenderEnded && ProcessEnds.Of(effects.Member).BelievesEnd(sender));

        if (mark.Kind != SwimMessageKind.Farewell)
        {
            relay.AddGap(sender);
            relay.ForwardGap(sender);
            ClearForLoss(mark, hasEnded);
        }

        if (hasEnded)
        {
            waits.StopWaitingFor(sender);
            absences.Remove(sender, mark.HasSenderSaidFarewell);
            relay.SenderEnded(sender);

            // A farewell says nothing of the time before the sender knew this instance.
            if (catchUp.HasCaughtUp || mark.Kind == SwimMessageKind.Vanished)
            {
                catchUp.NoteEnded(sender);
            }
        }
    }

    private void ClearForLoss(SwimMessage mark, bool hasEnded)
    {
        var sender = mark.Sender;

        if (mark.Kind == SwimMessageKind.Gap)
        {
            // This instance has applied its own removals before it sent them.
            if (!IsOwn(sender))
            {
                memory.Clear(ClearReason.Gap, $"it has missed removals of {NameOf(sender)}");
            }

            return;
        }

        var fate = hasEnded ? "has ended without a normal shutdown" : "does not answer";
        memory.Clear(ClearReason.Vanished, $"{NameOf(sender)} {fate}, and its last removals may be lost");

        if (!hasEnded)
        {
            Lose(sender, seemsEnded: mark.HasSenderEnded);
        }
    }

    /// <summary>Handles an instance whose removals no longer arrive, although its process may still be running.</summary>
    private void Lose(NodeIdentity instance, bool seemsEnded)
    {
        var snapshot = effects.View.Snapshot!;
        var standing = snapshot.StandingOf(instance);
        catchUp.Require();

        // The lost identity is an earlier identity of this process.
        if (instance.HasSameAddress(snapshot.Identity))
        {
            return;
        }

        if (standing != Standing.Left)
        {
            waits.Lost(instance);
        }

        // An instance that is still active has only lost its channel, which reconnects.
        if (!absences.IsBack(instance, snapshot))
        {
            absences.Add(instance, standing == Standing.Left, seemsEnded);
        }
    }
}
