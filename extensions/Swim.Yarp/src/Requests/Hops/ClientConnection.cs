using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;

namespace Swim.Yarp;

/// <summary>
/// What the forwarding instance tells the owner about the client's connection: <c>Swim-Connection: JSON SIGNATURE</c>. Without this header, the owner would
/// authorize the request by the connection between the two instances, which usually has more rights.
/// </summary>
/// <param name="Id">The id of the client's connection.</param>
/// <param name="Local">The address and port at which the client would have reached the owner, or else those that it did reach; null for a Unix socket.</param>
/// <param name="Tls">The handshake; null if the client used no TLS.</param>
/// <param name="Certificate">The client's certificate; empty if it showed none.</param>
/// <param name="Items">The simple values that connection middleware has stored; null if there are none.</param>
/// <param name="Carried">What <see cref="CarriedFeatures"/> has found on the client's connection.</param>
internal sealed record ClientConnection(
    string Id,
    string? Local,
    ClientHandshake? Tls,
    byte[] Certificate,
    Dictionary<string, string>? Items,
    [property: JsonPropertyName("Marks")] Dictionary<string, CarriedFeature?> Carried
)
{
    private static readonly SignedHeader Header = new("Swim-Connection");

    [JsonIgnore]
    public IPEndPoint? LocalEndPoint => IPEndPoint.TryParse(Local ?? "", out var local) ? local : null;

    /// <summary>Removes the header from a request. Returns null if the header is missing, or if the sender of the hop has not signed it.</summary>
    /// <exception cref="JsonException">The header is signed, but has another form.</exception>
    public static ClientConnection? Extract(HttpRequest request, Hop hop, HopSigner signer) =>
        Header.Extract(request, hop, signer) is { } text
            ? JsonSerializer.Deserialize(text, ClientConnectionJson.Default.ClientConnection)
            : null;

    public void Write(HttpRequestMessage request, Hop hop, HopSigner signer)
    {
        var text = JsonSerializer.Serialize(this, ClientConnectionJson.Default.ClientConnection);
        Header.Write(request, text, hop, signer);
    }
}

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ClientConnection))]
internal sealed partial class ClientConnectionJson : JsonSerializerContext;
