namespace Swim.AspNetCore;

/// <summary>The body of <c>POST tags</c>.</summary>
/// <param name="Set">The tags to add or to change.</param>
/// <param name="Delete">The keys of the tags to delete.</param>
internal sealed record TagChangeView(
    Dictionary<string, string>? Set = null,
    IReadOnlyList<string>? Delete = null
);

/// <summary>All tags of the member after a change.</summary>
internal sealed record TagsView(IReadOnlyDictionary<string, string> Tags);

/// <summary>The answer to <c>POST join</c>.</summary>
/// <param name="Joined">The number of seeds at which a member has answered.</param>
/// <param name="Seeds">What became of each seed.</param>
internal sealed record JoinedView(int Joined, IReadOnlyList<SeedView> Seeds);

/// <summary>A seed that the member was to join through.</summary>
/// <param name="Seed">The seed, with its port.</param>
/// <param name="Members">The identities of the members that have answered at the seed.</param>
/// <param name="Error">Why no member has answered; null if a member has answered.</param>
internal sealed record SeedView(string Seed, IReadOnlyList<string> Members, string? Error);

/// <summary>The answer to <c>POST remove</c>.</summary>
/// <param name="Removed">The identity of the member.</param>
/// <param name="Name">The member's name; null if it has none.</param>
/// <param name="HasLeft">Whether the member had already left, so that nothing was changed.</param>
internal sealed record RemovedView(string Removed, string? Name, bool HasLeft);
