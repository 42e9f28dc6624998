namespace Swim.Caching.Tests;

/// <summary>Entries that are written and read as Blazor does it with its circuits. Swim.Web.Tests tries Blazor's own code.</summary>
public sealed class CircuitTests
{
    private static readonly string[] Tags = ["Microsoft.AspNetCore.Components.Server.PersistedCircuitState"];

    [Fact]
    public async Task A_circuit_outlasts_a_clearing_that_drops_other_entries()
    {
        await using var only = await Instance.StartAsync();
        await PersistAsync(only);
        await only.GetAsync("b1", "old");

        only.Clear();

        Assert.Equal("new", await only.GetAsync("b1", "new"));
        Assert.Equal("state", await RestoreAsync(only));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("*")]
    [InlineData("Microsoft.AspNetCore.Components.Server.PersistedCircuitState")]
    public async Task A_removal_at_any_instance_reaches_a_circuit(string how)
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        await PersistAsync(first);
        await PersistAsync(second);
        Assert.Equal("state", await RestoreAsync(first));

        await second.Cache.ChangeAsync(how);
        await first.AppliesAsync(1);

        Assert.Null(await RestoreAsync(first));
        Assert.Null(await RestoreAsync(second));
    }

    [Fact]
    public async Task A_circuit_resumes_at_another_instance_if_there_is_a_second_level()
    {
        var setup = new Setup { Shared = new SharedLevel() };
        await using var first = await Instance.StartAsync(setup: setup);
        await using var second = await Instance.StartAsync(first, setup);
        await PersistAsync(first);

        first.Clear();

        Assert.Equal("state", await RestoreAsync(first));
        Assert.Equal("state", await RestoreAsync(second));
        await second.Cache.ChangeAsync("key");
        await first.AppliesAsync(1);
        Assert.Null(await RestoreAsync(first));
    }

    private static ValueTask PersistAsync(Instance instance) =>
        instance.Cache.SetAsync("a1", "state", tags: Tags, cancellationToken: Deadline.Token);

    private static ValueTask<string?> RestoreAsync(Instance instance) =>
        instance.Cache.GetOrCreateAsync<string?>(
            "a1",
            _ => throw new InvalidOperationException("A circuit cannot be loaded."),
            new()
            {
                Flags =
                    HybridCacheEntryFlags.DisableLocalCacheWrite
                    | HybridCacheEntryFlags.DisableDistributedCacheWrite
                    | HybridCacheEntryFlags.DisableUnderlyingData,
            },
            Tags,
            Deadline.Token
        );
}
