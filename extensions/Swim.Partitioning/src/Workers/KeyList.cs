using System.Runtime.InteropServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>R22.14: the keys that the application has named, divided into the groups that have a lease each. It never changes.</summary>
internal sealed class KeyList
{
    /// <summary>The number of groups. It is part of the protocol, because members with different numbers would put a key under different leases.</summary>
    public const int Groups = 256;

    public const int MaxKeys = 100_000;
    public const int MaxKeyLength = 256;

    private readonly HashSet<string>[] _groups =
    [
        .. Enumerable.Range(0, Groups).Select(_ => new HashSet<string>()),
    ];
    private string[]? _sorted;

    private KeyList() { }

    public static KeyList Empty { get; } = new();

    public int Count { get; private set; }

    /// <summary>The sum of the hashes of the keys, which does not depend on their order.</summary>
    public ulong Digest { get; private set; }

    /// <summary>What was wrong with the first key that was left out; null if none was.</summary>
    public string? Fault { get; private set; }

    /// <summary>All keys in order. They are sorted on first use, because only the dashboard needs the order.</summary>
    public string[] Sorted =>
        _sorted ??= [.. _groups.SelectMany(group => group).Order(StringComparer.Ordinal)];

    public IReadOnlySet<string> this[int group] => _groups[group];

    public static int GroupOf(string key) => (int)(KeyHash.Of(key).Value % Groups);

    /// <summary>Puts a key in quotes if it could otherwise look like another.</summary>
    public static string TextOf(string key) => key != key.Trim() || key.StartsWith('\'') ? $"'{key}'" : key;

    /// <summary>Builds the list. An invalid key is left out, so that one bad row of a table cannot stop the workers of all other keys.</summary>
    /// <exception cref="InvalidOperationException">The list is null or too long.</exception>
    public static KeyList Of(IEnumerable<string?>? keys)
    {
        var list = new KeyList();
        var read = 0;

        foreach (
            var key in keys
                ?? throw new InvalidOperationException(
                    "The list is null. Return an empty one if there are no keys."
                )
        )
        {
            if (++read > MaxKeys)
            {
                throw new InvalidOperationException(
                    "The list has more than 100,000 keys. Return fewer, and let each worker serve several items."
                );
            }

            var fault = list.Add(key);
            list.Fault ??= fault;
        }

        return list;
    }

    private string? Add(string? key)
    {
        if (string.IsNullOrEmpty(key))
        {
            return $"A key is null or empty, and gets no worker. Return keys of 1 to {MaxKeyLength} characters.";
        }

        if (key.Length > MaxKeyLength)
        {
            return $"The key that begins with {PrintableText.Quoted(key[..40])} has {key.Length} characters, and gets no worker. Return keys of 1 to {MaxKeyLength} characters.";
        }

        if (!_groups[GroupOf(key)].Add(key))
        {
            return $"The key {PrintableText.Quoted(key)} is listed more than once, and gets one worker. Return each key once, for example with Distinct().";
        }

        Count++;

        // The digest hashes UTF-16, because UTF-8 has the same bytes for all lone surrogates.
        Digest += KeyHash.Of(MemoryMarshal.AsBytes(key.AsSpan())).Value;
        return null;
    }

    /// <summary>The first of these keys, and the number of the others, for a log entry.</summary>
    public static string Describe(IReadOnlyCollection<string> keys)
    {
        const int MaxNamed = 20;
        var named = string.Join(", ", keys.Order(StringComparer.Ordinal).Take(MaxNamed).Select(TextOf));
        return keys.Count > MaxNamed ? $"{named} and {keys.Count - MaxNamed} more" : named;
    }
}
