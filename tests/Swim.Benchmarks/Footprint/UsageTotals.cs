namespace Swim.Benchmarks.Footprint;

/// <summary>What an instance has used since its process started.</summary>
/// <param name="WakeUps">How often a thread has gone to sleep; 0 if the system does not tell.</param>
internal sealed record UsageTotals(long ProcessorMs, long CompiledMethods, long AllocatedBytes, long WakeUps);
