using System.Collections;
using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>
/// Writes a callback in Swim's options as null, because System.Text.Json refuses delegates. The options name
/// this class in their attributes, so a program need not register it.
/// </summary>
/// <remarks>The class is public because the generated code of a <see cref="JsonSerializerContext"/> creates it.</remarks>
/// <typeparam name="T">A delegate, or a dictionary of delegates, whose keys are written.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SwimCallbackJsonConverter<T> : JsonConverter<T>
    where T : class
{
    /// <summary>Throws a <see cref="NotSupportedException"/>, because JSON cannot hold a callback.</summary>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("A callback cannot be read from JSON.");

    /// <summary>Writes null in place of each callback.</summary>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);

        if (value is not IDictionary callbacks)
        {
            writer.WriteNullValue();
            return;
        }

        writer.WriteStartObject();

        foreach (var name in callbacks.Keys)
        {
            writer.WriteNull($"{name}");
        }

        writer.WriteEndObject();
    }
}
