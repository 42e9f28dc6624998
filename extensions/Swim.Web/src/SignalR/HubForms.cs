using System.Runtime.ExceptionServices;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Swim.Web.SignalR;

/// <summary>
/// A hub message in the protocols that its receivers may use; a form is the message's bytes in one protocol. The sender does not know which protocols
/// the receivers really use. So a protocol that cannot write the message is left out, and the clients of the other protocols still get the message.
/// </summary>
/// <param name="Forms">A form for each protocol that has not failed. The form of a protocol that is not needed is empty.</param>
/// <param name="Failures">The errors of the other protocols; null if there are none.</param>
internal readonly record struct HubForms(
    SerializedMessage[] Forms,
    List<(string Protocol, Exception Error)>? Failures
)
{
    /// <summary>Serializes a message in the needed protocols. Throws the first error if no needed protocol can write the message.</summary>
    public static HubForms Of(HubMessage message, IHubProtocol[] protocols, Func<IHubProtocol, bool> isNeeded)
    {
        var forms = new SerializedMessage[protocols.Length];
        var count = 0;
        var hasBytes = false;
        List<(string Protocol, Exception Error)>? failures = null;

        foreach (var protocol in protocols)
        {
            try
            {
                var bytes = isNeeded(protocol) ? protocol.GetMessageBytes(message) : default;
                forms[count++] = new SerializedMessage(protocol.Name, bytes);
                hasBytes |= !bytes.IsEmpty;
            }
            catch (Exception error)
            {
                failures ??= [];
                failures.Add((protocol.Name, error));
            }
        }

        if (failures is not null && !hasBytes)
        {
            ExceptionDispatchInfo.Throw(failures[0].Error);
        }

        return new HubForms(failures is null ? forms : forms[..count], failures);
    }

    /// <summary>Throws if the message has receivers, and the protocols of all of them have failed.</summary>
    /// <param name="isOfReceiver">Whether a receiver may use the protocol with this name.</param>
    public void ThrowIfUnreadable(Func<string, bool> isOfReceiver)
    {
        if (
            Failures?.Find(failure => isOfReceiver(failure.Protocol)).Error is { } error
            && !Array.Exists(Forms, form => isOfReceiver(form.ProtocolName))
        )
        {
            ExceptionDispatchInfo.Throw(error);
        }
    }
}
