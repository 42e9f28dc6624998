namespace Swim.Host.Tests.Simulated;

/// <summary>Gives what the test says, and fails if that is null.</summary>
internal sealed record ScriptedSeeds : ISeedProvider
{
    public event EventHandler? SeedsChanged
    {
        add { }
        remove { }
    }

    public IReadOnlyList<SeedAddress>? Seeds { get; set; } = [];

    public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
        new(Seeds ?? throw new InvalidOperationException("out of order"));
}
