using System.Security.Cryptography;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>The key that a benchmark gives to the members in its child processes.</summary>
internal static class ClusterKey
{
    /// <summary>The key in Base64, which Swim, memberlist and Serf all read.</summary>
    public static string Text { get; } = Convert.ToBase64String(RandomNumberGenerator.GetBytes(SwimKey.Size));
}
