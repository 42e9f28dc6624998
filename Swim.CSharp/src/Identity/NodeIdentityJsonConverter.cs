using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim;

/// <summary>Writes a <see cref="NodeIdentity"/> as the string that <see cref="NodeIdentity.TryParse"/> reads, because System.Text.Json throws for the IP address in it.</summary>
public sealed class NodeIdentityJsonConverter : JsonConverter<NodeIdentity>
{
    /// <inheritdoc/>
    public override NodeIdentity Read(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) =>
        NodeIdentity.TryParse(reader.GetString(), out var identity)
            ? identity
            : throw new JsonException(
                "Write an identity as ADDRESS:PORT#GENERATION, such as 10.0.0.1:7946#1."
            );

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, NodeIdentity value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteStringValue(value.ToString());
    }
}
