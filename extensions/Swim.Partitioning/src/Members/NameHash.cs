using System.IO.Hashing;
using System.Text;

namespace Swim.Partitioning;

/// <summary>The hash by which members name jobs, classes and applications. It is the same in every process and release.</summary>
internal static class NameHash
{
    public static ulong Of(string text) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text));
}
