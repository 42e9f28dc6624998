namespace Swim.Host.Tests.Support;

/// <summary>A provider whose seeds never change.</summary>
internal sealed class StaticSeedProvider(params IEnumerable<SeedAddress> seeds) : ISeedProvider
{
    private readonly SeedAddress[] _seeds = [.. seeds];

    public event EventHandler? SeedsChanged
    {
        add { }
        remove { }
    }

    public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<SeedAddress>>(_seeds);
}
