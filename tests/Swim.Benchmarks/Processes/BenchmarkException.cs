namespace Swim.Benchmarks;

/// <summary>The benchmark cannot continue, for a reason that its message tells the user.</summary>
internal sealed class BenchmarkException(string message) : Exception(message);
