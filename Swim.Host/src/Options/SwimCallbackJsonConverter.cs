using System.Collections;
using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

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
    /// <summary>Reads only an empty dictionary, because JSON cannot hold a callback.</summary>
    /// <exception cref="NotSupportedException">The value is anything else, and the options have no converter for it.</exception>
    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (OwnContract(options) is { } own)
        {
            return JsonSerializer.Deserialize(ref reader, own);
        }

        var isEmpty =
            reader.TokenType == JsonTokenType.StartObject
            && reader.Read()
            && reader.TokenType == JsonTokenType.EndObject;
        return isEmpty && ReadOnlyDictionary<string, QueryHandler>.Empty is T none
            ? none
            : throw new NotSupportedException("A callback cannot be read from JSON.");
    }

    /// <summary>Writes null in place of each callback.</summary>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);

        if (OwnContract(options) is { } own)
        {
            JsonSerializer.Serialize(writer, value, own);
            return;
        }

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

    // Returns the contract with the program's own converter for such callbacks, if it has one. The attribute would otherwise override that converter.
    private static JsonTypeInfo<T>? OwnContract(JsonSerializerOptions options) =>
        options.Converters.Any(one => one is not SwimCallbackJsonConverter<T> && one.CanConvert(typeof(T)))
        && options.TryGetTypeInfo(typeof(T), out var contract)
            ? (JsonTypeInfo<T>)contract
            : null;
}
