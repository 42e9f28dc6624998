namespace Swim.Scenarios.LockFaults;

/// <summary>One fault in a new cluster of one size.</summary>
internal sealed class Trial(Fault fault, int size)
{
    public Verdict[] Verdicts { get; private set; } = [];

    public List<string> Violations { get; } = [];

    /// <param name="bridge">The name of its network, which no other trial has.</param>
    /// <param name="starts">Limits how many clusters start processes at once.</param>
    public async Task PlayAsync(string bridge, SemaphoreSlim starts)
    {
        var name = $"{fault.Name}-{size}";
        await using var cluster = new Cluster(size, bridge, name, starts);

        try
        {
            await cluster.StartAsync();
            await fault.PlayAsync(cluster);
            Verdicts = await Verdict.OfAsync(fault, cluster);
            Violations.AddRange(Verdicts.SelectMany(verdict => verdict.Violations));
        }
        catch (TimeoutException error)
        {
            Violations.Add($"VIOLATION in {fault.Name} among {size}: {error.Message}");
        }

        Console.Error.WriteLine($"{name} has ended.");
    }
}
