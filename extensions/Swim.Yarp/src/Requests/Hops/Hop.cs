using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>Why an instance did not run a forwarded request.</summary>
internal enum Refusal
{
    /// <summary>The ticket is not of this process or has expired, or the signature is wrong.</summary>
    Ticket,

    /// <summary>The instance does not own the key, as far as it knows, or it is stopping and takes no negotiation.</summary>
    NotOwner,
}

/// <summary>
/// R29.3: the header of a hop, which is the transfer of a request from the first instance that received it to another instance: <c>Swim-Hop: TICKET SCHEME
/// CLIENT SIGNATURE</c>.
/// </summary>
/// <param name="Ticket">The id of the <see cref="HopTicket"/> whose secret signed the header.</param>
/// <param name="Scheme">The scheme with which the request arrived at the first instance.</param>
/// <param name="Client">The client's address at the first instance; null if the client has none, as on a Unix socket.</param>
/// <param name="Signature">The HMAC-SHA256 of the other fields, the method, the path and the query, in hexadecimal digits.</param>
internal sealed record Hop(long Ticket, string Scheme, IPEndPoint? Client, string Signature)
{
    public const string HeaderName = "Swim-Hop";

    /// <summary>The value with which the doctor tests an instance's port. The request is refused like any unsigned hop, but is neither logged nor counted.</summary>
    public const string CheckupValue = "checkup";

    private const string RefusalHeaderName = "Swim-Refused";
    private const string KeyHeaderName = "Swim-Key";
    private const string NoClient = "-";
    private const int MaxLength = 256;

    public static Hop Sign(HopTicket ticket, string method, ArrivedRequest request)
    {
        // The scope of a link-local address means nothing at another machine.
        var client = request.ClientAddress is { } address
            ? new IPEndPoint(new IPAddress(address.GetAddressBytes()), request.ClientPort)
            : null;
        var hop = new Hop(ticket.Id, request.Scheme, client, "");
        return hop with { Signature = hop.SignatureOf(ticket.Signer, method, request.Target!) };
    }

    /// <summary>Reads a header, which any client can have written. Returns null if it has another form.</summary>
    public static Hop? Parse(string header)
    {
        IPEndPoint? client = null;

        return
            header.Length <= MaxLength
            && header.Split(' ') is [var digits, var scheme, var address, var signature]
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var ticket)
            && (address == NoClient || IPEndPoint.TryParse(address, out client))
            && signature.All(char.IsAsciiHexDigit)
            ? new Hop(ticket, scheme, client, signature)
            : null;
    }

    /// <summary>
    /// R29.7: answers that the request has not run. The answer repeats the signature, which the application never sees, so no response of the
    /// application can make the sender repeat a request.
    /// </summary>
    public static Task RefuseAsync(HttpResponse response, Hop? hop, Refusal refusal, KeyHash? key = null)
    {
        response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        response.ContentType = "text/plain";
        response.Headers.CacheControl = "no-store";
        response.Headers[RefusalHeaderName] = hop?.TextOf(refusal);
        response.Headers[KeyHeaderName] = key?.Value.ToString(CultureInfo.InvariantCulture);
        return response.WriteAsync(
            refusal == Refusal.Ticket
                ? $"The header {HeaderName} is only for the instances of this application. Send the request without it.\n"
                : "This instance does not own the key of the request.\n"
        );
    }

    public bool IsSigned(HopSigner signer, string method, string target) =>
        CryptographicOperations.FixedTimeEquals(
            Encoding.ASCII.GetBytes(Signature),
            Encoding.ASCII.GetBytes(SignatureOf(signer, method, target))
        );

    /// <summary>Why the receiver refused this hop; null if the response is the application's.</summary>
    public Refusal? RefusalIn(HttpResponseMessage response)
    {
        if (!response.Headers.NonValidated.TryGetValues(RefusalHeaderName, out var values))
        {
            return null;
        }

        var text = values.ToString();
        return text == TextOf(Refusal.Ticket) ? Refusal.Ticket
            : text == TextOf(Refusal.NotOwner) ? Refusal.NotOwner
            : null;
    }

    /// <summary>The key that a refusal names; null for the refusal of a ticket.</summary>
    public static KeyHash? KeyIn(HttpResponseMessage refusal) =>
        refusal.Headers.NonValidated.TryGetValues(KeyHeaderName, out var values)
        && ulong.TryParse(values.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? KeyHash.FromValue(value)
            : default(KeyHash?);

    public override string ToString() => $"{Fields()} {Signature}";

    private string Fields() =>
        string.Create(CultureInfo.InvariantCulture, $"{Ticket} {Scheme} {Client?.ToString() ?? NoClient}");

    private string TextOf(Refusal refusal) => $"{refusal} {Signature}";

    private string SignatureOf(HopSigner signer, string method, string target) =>
        signer.Sign($"{Fields()} {method} {target}");
}
