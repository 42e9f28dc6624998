namespace Swim.Released.Behaviour;

/// <summary>A case that a function plays with members of its own.</summary>
internal sealed record ClusterCase(string Name, string Expected, Func<CancellationToken, Task<string>> Play)
    : Case(Name, Expected)
{
    protected override async Task<(string Outcome, string Detail)> PlayAsync(CancellationToken stop) =>
        (await Play(stop), "");
}
