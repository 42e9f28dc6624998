using System.Text;

namespace Swim.Host;

/// <summary>A key of the cluster's shared state with its value, or the news that the key was removed or has expired.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The bytes of the value; empty if the key is gone.</param>
/// <param name="HasValue">False if the key was removed or has expired.</param>
public sealed record SwimSharedValue(string Key, ReadOnlyMemory<byte> Value, bool HasValue)
{
    /// <summary>The value as UTF-8 text; null if the key was removed or has expired.</summary>
    public string? Text => HasValue ? Encoding.UTF8.GetString(Value.Span) : null;
}
