using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Web.DataProtection;

/// <summary>A call or a reply between two instances. Both have the same form.</summary>
internal sealed class KeyRingMessage
{
    public const int CurrentFormat = 1;

    public required int Format { get; init; }

    /// <summary>The names of all entries that the sender has.</summary>
    public required string[] Names { get; init; }

    /// <summary>The XML of entries that the receiver lacks.</summary>
    public required string[] Entries { get; init; }

    private bool IsWithinLimits => Math.Max(Names.Length, Entries.Length) <= KeyRingReplica.MaxEntries;

    // The serializer does not check the elements of an array for null.
    private bool HasNullName => Names.Any(name => name is null);

    /// <summary>Reads a payload; null if it is malformed, lists more than a ring holds, or has another format.</summary>
    public static KeyRingMessage? Read(ReadOnlySpan<byte> payload)
    {
        try
        {
            var message = JsonSerializer.Deserialize(payload, KeyRingJson.Default.KeyRingMessage);
            return message?.Format == CurrentFormat && message is { IsWithinLimits: true, HasNullName: false }
                ? message
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, KeyRingJson.Default.KeyRingMessage);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true
)]
[JsonSerializable(typeof(KeyRingMessage))]
internal sealed partial class KeyRingJson : JsonSerializerContext;
