using System.ComponentModel;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Foca;

/// <summary>
/// Converts <see cref="FocaIdentity"/> and <see cref="FocaIPv4Identity"/> to and from JSON. Those types name
/// this class in their attributes, so a program need not register it.
/// </summary>
/// <remarks>
/// An identity is an object with its endpoint and its bump. As the key of a dictionary, it is its text. The
/// class is public because the generated code of a <see cref="JsonSerializerContext"/> creates it.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SwimFocaJsonConverterFactory : JsonConverterFactory
{
    /// <inheritdoc />
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert == typeof(FocaIdentity) || typeToConvert == typeof(FocaIPv4Identity);

    /// <inheritdoc />
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);

        // The program's own resolver may be a generated resolver, which has no metadata for FocaFields.
        var inner = new JsonSerializerOptions(options)
        {
            TypeInfoResolver = JsonTypeInfoResolver.Combine(options.TypeInfoResolver, FocaJson.Default),
        };
        var contract = inner.GetTypeInfo<FocaFields>();

        return typeToConvert == typeof(FocaIdentity)
            ? new Converter<FocaIdentity>(
                contract,
                one => new(one.EndPoint, one.Bump),
                read => new(read.EndPoint, read.Bump)
            )
            : new Converter<FocaIPv4Identity>(
                contract,
                one => new(one.EndPoint, one.Bump),
                read => new(read.EndPoint, checked((ushort)read.Bump))
            );
    }

    private sealed class Converter<T>(
        JsonTypeInfo<FocaFields> contract,
        Func<T, FocaFields> fieldsOf,
        Func<FocaFields, T> create
    ) : JsonConverter<T>
    {
        public override T Read(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => Create(JsonSerializer.Deserialize(ref reader, contract));

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, fieldsOf(value), contract);

        public override T ReadAsPropertyName(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) =>
            reader.GetString()!.Split('#') is [var address, var number]
            && IPEndPoint.TryParse(address, out var endPoint)
            && ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var bump)
                ? Create(new(endPoint, bump))
                : throw new JsonException("Write an identity as ADDRESS:PORT#BUMP, such as 10.0.0.1:7946#1.");

        public override void WriteAsPropertyName(
            Utf8JsonWriter writer,
            T value,
            JsonSerializerOptions options
        ) => writer.WritePropertyName($"{value}");

        private T Create(FocaFields fields)
        {
            try
            {
                return create(fields);
            }
            catch (Exception exception) when (exception is ArgumentException or OverflowException)
            {
                throw new JsonException(
                    $"The endpoint or the bump does not fit a {typeof(T).Name}.",
                    exception
                );
            }
        }
    }
}

internal readonly record struct FocaFields(
    [property: JsonConverter(typeof(SwimValueJsonConverterFactory))] IPEndPoint EndPoint,
    ulong Bump
);

[JsonSerializable(typeof(FocaFields))]
internal sealed partial class FocaJson : JsonSerializerContext;
