using System.ComponentModel;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim;

/// <summary>
/// Converts the identities, endpoints and networks in Swim's values to and from JSON. Those
/// values name this class in their attributes, so a program need not register it.
/// </summary>
/// <remarks>
/// Identities and addresses are strings. If the options have a converter for <see cref="IPEndPoint"/> or
/// <see cref="IPAddress"/>, that converter writes the addresses. The class is
/// public because the generated code of a <see cref="JsonSerializerContext"/> creates it.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SwimValueJsonConverterFactory : JsonConverterFactory
{
    /// <inheritdoc />
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert == typeof(NodeIdentity)
        || typeToConvert == typeof(IPEndPoint)
        || typeToConvert == typeof(IReadOnlyList<IPNetwork>);

    /// <inheritdoc />
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);

        if (typeToConvert == typeof(NodeIdentity))
        {
            return new IdentityJson(Contract<IdentityFields>(options));
        }

        return typeToConvert == typeof(IPEndPoint)
            ? new Substitute<IPEndPoint, IPEndPoint>(Contract<IPEndPoint>(options), endPoint => endPoint)
            : new Substitute<IReadOnlyList<IPNetwork>, IPNetwork[]>(Contract<IPNetwork[]>(options), list =>
                [.. list]
            );
    }

    private static bool Converts<T>(JsonSerializerOptions options) =>
        options.Converters.Any(one => one is not SwimValueJsonConverterFactory && one.CanConvert(typeof(T)));

    /// <summary>
    /// Returns the contract of a type under the program's options. Swim's resolver is added, because the program's generated resolver may lack the type.
    /// </summary>
    private static JsonTypeInfo<T> Contract<T>(JsonSerializerOptions options)
    {
        var inner = new JsonSerializerOptions(options)
        {
            TypeInfoResolver = JsonTypeInfoResolver.Combine(options.TypeInfoResolver, ValueJson.Default),

            // A nested call would number its references from 1 again.
            ReferenceHandler = null,
        };

        foreach (var factory in options.Converters.OfType<SwimValueJsonConverterFactory>())
        {
            inner.Converters.Remove(factory);
        }

        // The first converter that fits is used, so these yield to the program's own.
        if (!Converts<IPAddress>(options))
        {
            inner.Converters.Add(new AsText<IPEndPoint>(text => IPEndPoint.Parse(text)));
            inner.Converters.Add(new AsText<IPNetwork>(text => IPNetwork.Parse(text)));
        }

        return inner.GetTypeInfo<T>();
    }

    private sealed class Substitute<T, TWritten>(JsonTypeInfo<TWritten> contract, Func<T, TWritten> convert)
        : JsonConverter<T>
        where TWritten : T
    {
        public override T? Read(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => JsonSerializer.Deserialize(ref reader, contract);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, convert(value), contract);
    }

    private sealed class AsText<T>(Func<string, T> parse) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return parse(reader.GetString() ?? "");
            }
            catch (FormatException exception)
            {
                throw new JsonException(exception.Message, exception);
            }
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"{value}");
    }
}

[JsonSerializable(typeof(IdentityFields))]
[JsonSerializable(typeof(IPEndPoint))]
[JsonSerializable(typeof(IPNetwork[]))]
internal sealed partial class ValueJson : JsonSerializerContext;
