using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim;

/// <summary>
/// Converts a <see cref="NodeIdentity"/> to and from a JSON string in the format of
/// <see cref="NodeIdentity.TryParse"/>.
/// </summary>
/// <remarks>
/// An identity has this format without the converter too.
/// </remarks>
public sealed class NodeIdentityJsonConverter : JsonConverter<NodeIdentity>
{
    /// <summary>Reads an identity from a JSON string.</summary>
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

    /// <summary>Writes an identity as a JSON string.</summary>
    public override void Write(Utf8JsonWriter writer, NodeIdentity value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteStringValue(value.ToString());
    }

    /// <summary>Reads an identity from the key of a dictionary.</summary>
    public override NodeIdentity ReadAsPropertyName(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) => Read(ref reader, typeToConvert, options);

    /// <summary>Writes an identity as the key of a dictionary.</summary>
    public override void WriteAsPropertyName(
        Utf8JsonWriter writer,
        NodeIdentity value,
        JsonSerializerOptions options
    )
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WritePropertyName(value.ToString());
    }
}
