using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim;

/// <summary>
/// Converts an identity to and from JSON if the program has no converter for identities. It also reads the default identity, which stands for "none" in
/// events and evidence.
/// </summary>
/// <param name="fields">The contract by which the identity is an object.</param>
/// <param name="isObject">
/// Whether an identity is written as an object instead of a string. Both forms are read, because another program may have other options.
/// </param>
internal sealed class IdentityJson(JsonTypeInfo<IdentityFields> fields, bool isObject)
    : JsonConverter<NodeIdentity>
{
    private static readonly NodeIdentityJsonConverter Text = new();
    private static readonly string None = default(NodeIdentity).ToString();

    public override NodeIdentity Read(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    )
    {
        if (reader.TokenType == JsonTokenType.StartObject)
        {
            return
                JsonSerializer.Deserialize(ref reader, fields).TryGet(out var identity) || identity == default
                ? identity
                : throw new JsonException("An identity needs an address and a port.");
        }

        return reader.GetString() == None ? default : Text.Read(ref reader, typeToConvert, options);
    }

    public override void Write(Utf8JsonWriter writer, NodeIdentity value, JsonSerializerOptions options)
    {
        if (!isObject)
        {
            Text.Write(writer, value, options);
            return;
        }

        var written = new IdentityFields
        {
            Generation = value.Generation,
            Port = value.Port,
            AddressBits = value.AddressBits,
        };
        JsonSerializer.Serialize(writer, written, fields);
    }

    public override NodeIdentity ReadAsPropertyName(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) => Read(ref reader, typeToConvert, options);

    public override void WriteAsPropertyName(
        Utf8JsonWriter writer,
        NodeIdentity value,
        JsonSerializerOptions options
    ) => Text.WriteAsPropertyName(writer, value, options);
}

/// <summary>The properties of <see cref="NodeIdentity"/> in their order, as the serializer would write them without a converter.</summary>
internal readonly struct IdentityFields
{
    public ulong Generation { get; init; }

    public bool IsIPv4 => Identity.IsIPv4;

    public IPEndPoint EndPoint => Identity.EndPoint;

    public int Port { get; init; }

    public UInt128 AddressBits { get; init; }

    private NodeIdentity Identity => TryGet(out var identity) ? identity : default;

    public bool TryGet(out NodeIdentity identity) =>
        NodeIdentity.TryCreate(AddressBits, (ushort)Port, Generation, out identity) && identity.Port == Port;
}
