using System.Runtime.CompilerServices;

namespace Swim.Host;

/// <summary>Adds custom dashboard pages to a member that runs without dependency injection.</summary>
public static class DashboardPageExtensions
{
    private static readonly ConditionalWeakTable<ISwimCluster, MemberPages> PagesOfMember = [];

    /// <summary>
    /// Adds a custom page that the dashboards of all members show while the given node runs.
    /// </summary>
    /// <param name="node">The member.</param>
    /// <param name="page">The page.</param>
    /// <exception cref="ArgumentException">The name of the page is not valid, or is taken.</exception>
    public static void AddDashboardPage(this SwimNode node, IDashboardPage page)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(page);
        node.GetPages().Add(page);
    }

    /// <summary>Returns the pages of a member that has started. A service and its node share the same pages.</summary>
    internal static MemberPages GetPages(this ISwimCluster cluster)
    {
        var node = cluster as SwimNode ?? (cluster as SwimService)?.Running;
        return PagesOfMember.GetValue(node ?? cluster, member => new MemberPages(member, node));
    }
}
