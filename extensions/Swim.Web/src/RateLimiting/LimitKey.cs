using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Web.RateLimiting;

/// <summary>
/// Identifies one count. Only a cryptographic hash of the key's text is stored and sent, because clients can choose the text. The hash has a fixed
/// size, and no client can make its hash equal to another client's.
/// </summary>
/// <param name="Table">The hash of the limit's name.</param>
/// <param name="Digest">The hash of that name, the kind and the period of the rule, and the key.</param>
internal readonly record struct LimitKey(ulong Table, UInt128 Digest)
{
    public const int Shards = 256;

    public int Shard => (byte)Digest;

    public static ulong TableOf(string name) => (ulong)HashOf(name);

    /// <summary>Hashes a key's text. The number of permits is no part of the hash, so a count outlasts a change of its limit.</summary>
    public static LimitKey Of(ulong table, LimitRule rule, string key) =>
        new(
            table,
            HashOf(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{table} {(int)rule.Kind} {rule.Period} {rule.Segments} {key}"
                )
            )
        );

    private static UInt128 HashOf(string text)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(text), hash);
        return BinaryPrimitives.ReadUInt128BigEndian(hash);
    }
}
