using System.Buffers.Binary;
using System.Text;
using System.Text.RegularExpressions;

namespace Swim.TestKit;

/// <summary>Random changes of valid bytes, for all tests that fuzz a parser.</summary>
public static partial class Damage
{
    private static readonly long[] Numbers =
    [
        0,
        1,
        -1,
        127,
        255,
        ushort.MaxValue,
        int.MaxValue,
        int.MinValue,
        uint.MaxValue,
        long.MaxValue / 2,
        long.MaxValue - 1,
        long.MaxValue,
        long.MinValue,
        DateTime.MaxValue.Ticks,
    ];

    private static readonly string[] Values =
    [
        "null",
        "true",
        "[]",
        "{}",
        "[null]",
        "[{}]",
        "0.5",
        "1e999",
        "\"\"",
        "\"\\ud800\"",
        "\"\\u001b[2J\"",
        "\"0001-01-01T00:00:00+00:00\"",
        "\"9999-12-31T23:59:59.9999999+00:00\"",
        "\"10675199.02:48:05.4775807\"",
        "\"-10675199.02:48:05.4775808\"",
        $"\"{new string('x', 5000)}\"",
        .. Enumerable
            .Range(54, 11)
            .Where(depth => depth % 3 == 0)
            .Select(depth => new string('[', depth) + new string(']', depth)),
        .. Numbers.Select(number => FormattableString.Invariant($"{number}")),
    ];

    /// <summary>A number at the edge of some type.</summary>
    public static long AnyNumber(Random random) => Numbers[random.Next(Numbers.Length)];

    /// <summary>One of the valid inputs, with one to three changes.</summary>
    public static byte[] OfAny(IReadOnlyList<byte[]> valid, Random random) =>
        Of(valid[random.Next(valid.Count)], random, random.Next(2) == 0 ? 1 : random.Next(2, 4));

    /// <summary>The bytes with so many changes. Most changes of JSON keep its syntax, so that they reach the code behind the parser.</summary>
    public static byte[] Of(byte[] valid, Random random, int changes)
    {
        var bytes = valid.ToArray();

        for (; changes > 0; changes--)
        {
            var isJson = bytes is [(byte)'{' or (byte)'[', ..] && random.Next(4) > 0;
            bytes = isJson ? WithOtherValue(bytes, random) : WithOtherBytes(bytes, random);
        }

        return bytes;
    }

    private static byte[] WithOtherBytes(byte[] bytes, Random random)
    {
        var place = random.Next(bytes.Length + 1);
        var end = Math.Min(bytes.Length, place + random.Next(1, 33));
        var octet = (byte)random.Next(random.Next(2) == 0 ? 10 : 256);
        var number = AnyNumber(random);

        return random.Next(10) switch
        {
            0 => bytes[..place],
            1 => Replace(0, [octet]),
            2 => Replace(end - place, []),
            3 => Replace(
                0,
                [.. Enumerable.Repeat(bytes[place..end], 1 << random.Next(8)).SelectMany(part => part)]
            ),
            4 => Replace(sizeof(int), Fixed(number)[..sizeof(int)]),
            5 => Replace(sizeof(long), Fixed(number)),
            6 => Replace(random.Next(1, 7), Variable(number)),
            _ => Replace(1, [octet]),
        };

        byte[] Replace(int length, byte[] other) =>
            [.. bytes[..place], .. other, .. bytes[Math.Min(place + length, bytes.Length)..]];
    }

    private static byte[] WithOtherValue(byte[] json, Random random)
    {
        // Latin-1 has one character for each byte, so it keeps what earlier changes have done to the UTF-8.
        var text = Encoding.Latin1.GetString(json);
        var values = Token().Matches(text).Where(token => !token.Value.EndsWith(':')).ToList();

        if (values.Count == 0)
        {
            return json;
        }

        var old = values[random.Next(values.Count)];
        var other =
            random.Next(5) == 0
                ? values[random.Next(values.Count)].Value
                : Values[random.Next(Values.Length)];
        return Encoding.Latin1.GetBytes(text[..old.Index] + other + text[(old.Index + old.Length)..]);
    }

    private static byte[] Fixed(long number)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return bytes;
    }

    private static byte[] Variable(long number)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write7BitEncodedInt64(number);
        return bytes.ToArray();
    }

    // A string or the name of a field, a number, a word, or an empty array.
    [GeneratedRegex(
        """
            "(?:[^"\\]|\\.)*":?|-?[0-9][0-9.]*|true|false|null|\[\]
            """
    )]
    private static partial Regex Token();
}
