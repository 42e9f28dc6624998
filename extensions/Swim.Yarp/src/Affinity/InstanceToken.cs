using System.Buffers;
using System.Security.Cryptography;

namespace Swim.Yarp;

/// <summary>The name by which clients know this process. It is random, so it reveals no address, and other members learn it from a tag.</summary>
internal sealed class InstanceToken
{
    public const string Tag = "swim:affinity";
    public const int Length = 24;

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789abcdef");

    public string Text { get; } = RandomNumberGenerator.GetHexString(Length, lowercase: true);

    public static bool IsValid(ReadOnlySpan<char> text) =>
        text.Length == Length && !text.ContainsAnyExcept(Digits);
}
