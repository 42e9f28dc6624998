using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim;

/// <summary>
/// Converts an identity to and from JSON if the program has no converter for identities. It also reads the default identity, which stands for "none" in
/// events and evidence.
/// </summary>
/// <param name="fields">The contract of the object form, which is only read. Users have stored identities in that form.</param>
internal sealed class IdentityJson(JsonTypeInfo<IdentityFields> fields) : JsonConverter<NodeIdentity>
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

    public override void Write(Utf8JsonWriter writer, NodeIdentity value, JsonSerializerOptions options) =>
        Text.Write(writer, value, options);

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

/// <summary>The properties that determine a <see cref="NodeIdentity"/>. A stored object has further properties.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal readonly struct IdentityFields
{
    public ulong Generation { get; init; }

    public int Port { get; init; }

    public UInt128 AddressBits { get; init; }

    public bool TryGet(out NodeIdentity identity) =>
        NodeIdentity.TryCreate(AddressBits, (ushort)Port, Generation, out identity) && identity.Port == Port;
}
