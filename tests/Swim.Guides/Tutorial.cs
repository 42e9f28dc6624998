namespace Swim.Guides;

/// <summary>A page that begins in the clone, and makes a project next to the clone.</summary>
internal sealed record Tutorial(string Page, string Project)
{
    public static Tutorial Web { get; } = new("getting-started.md", "PeerList");

    public static Tutorial Library { get; } = new("library-tutorial.md", "Members");

    public static IReadOnlyList<Tutorial> All { get; } = [Web, Library];

    /// <summary>Returns the tutorial in whose project a guide begins.</summary>
    public static Tutorial Before(Guide guide) =>
        guide.Text.Contains($"{Library.Page}#1-create-a-project", StringComparison.Ordinal) ? Library : Web;
}
