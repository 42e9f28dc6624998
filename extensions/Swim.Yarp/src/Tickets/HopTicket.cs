using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Yarp;

/// <summary>
/// The secret and the addresses that an instance needs to forward requests to another instance, the issuer. A ticket is fetched by a direct call, which the
/// cluster's keys encrypt and authenticate. The secret therefore never travels over HTTP, and appears in no tag or state.
/// </summary>
/// <param name="Id">When the ticket was issued, in milliseconds since the issuer started. No other clock is involved.</param>
/// <param name="Secret">The key that signs each <see cref="Hop"/>.</param>
/// <param name="Listeners">The addresses of the issuer in its server's order, with null for each that others cannot reach.</param>
/// <param name="Application">The name of the issuer's application.</param>
/// <param name="EndPoints">The address and port of each listener of the issuer's server, in that server's order.</param>
internal sealed record HopTicket(
    long Id,
    byte[] Secret,
    string?[] Listeners,
    string Application,
    string[] EndPoints
)
{
    public const string CallName = "swim.forwarding.ticket/1";

    /// <summary>How long the issuer accepts a ticket. This also limits how long a member that has lost the cluster's keys can still forward.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    [JsonIgnore]
    public HopSigner Signer => field ??= new(Id, Secret);

    /// <summary>Reads the reply of an issuer. A ticket is used for minutes, so one with an address that cannot be called is refused at once.</summary>
    /// <exception cref="JsonException">The reply is no usable ticket.</exception>
    public static HopTicket Read(ReadOnlySpan<byte> reply) =>
        JsonSerializer.Deserialize(reply, HopTicketJson.Default.HopTicket) is { Id: >= 0 } ticket
        && ticket.Listeners.OfType<string>().All(OwnListeners.IsValid)
        && ticket.EndPoints.All(text => IPEndPoint.TryParse(text ?? "", out _))
            ? ticket
            : throw new JsonException("The reply is not a valid ticket.");
}

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(HopTicket))]
internal sealed partial class HopTicketJson : JsonSerializerContext;
