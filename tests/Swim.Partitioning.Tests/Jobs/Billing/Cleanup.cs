namespace Swim.Partitioning.Tests.Jobs.Billing;

/// <summary>A job whose name another namespace has too.</summary>
internal sealed class Cleanup : IClusterJob
{
    public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
