namespace Swim.CSharp.Tests.Support;

/// <summary>The random seeds of a theory.</summary>
internal static class Seeds
{
    /// <summary>From 1 to this one, or to SWIM_SEEDS.</summary>
    public static IEnumerable<int> UpTo(int usual) =>
        Enumerable.Range(
            1,
            Environment.GetEnvironmentVariable("SWIM_SEEDS") is { Length: > 0 } text ? int.Parse(text) : usual
        );
}
