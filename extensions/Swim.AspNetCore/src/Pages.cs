using Microsoft.AspNetCore.Http;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.AspNetCore;

/// <summary>The routes of the pages that features add with <see cref="IDashboardPage"/>.</summary>
internal static class Pages
{
    public static async Task ListAsync(HttpContext context, ISwimCluster cluster)
    {
        var list = await PagesOf(cluster)
            .ListAsync(IsBrief(context), context.RequestAborted)
            .ConfigureAwait(false);
        await Answer
            .JsonAsync(context, StatusCodes.Status200OK, list, PageJson.Default.JsonElement)
            .ConfigureAwait(false);
    }

    /// <summary>Answers with a page as any reader may see it.</summary>
    public static async Task ReadAsync(HttpContext context, ISwimCluster cluster)
    {
        try
        {
            await AnswerAsync(context, cluster, mayControl: false).ConfigureAwait(false);
        }
        catch (ArgumentException exception)
        {
            await Answer
                .ErrorAsync(context, StatusCodes.Status400BadRequest, exception.Message)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Answers with a page and its protected values. Only a route of the kind <see cref="RouteKind.Control"/> may call it.</summary>
    public static Task RevealAsync(HttpContext context, ISwimCluster cluster) =>
        AnswerAsync(context, cluster, mayControl: true);

    private static async Task AnswerAsync(HttpContext context, ISwimCluster cluster, bool mayControl)
    {
        var lookUp = context.Request.Query["find"].ToString() is { Length: > 0 } text ? text : null;
        var page = await PagesOf(cluster)
            .ReadAsync(
                (string)context.Request.RouteValues["name"]!,
                new(lookUp, IsBrief(context)),
                mayControl,
                context.RequestAborted
            )
            .ConfigureAwait(false);
        await Answer
            .JsonAsync(context, StatusCodes.Status200OK, page, PageJson.Default.JsonObject)
            .ConfigureAwait(false);
    }

    /// <summary>Returns the pages of a member. The runs of jobs outlast their members, so every dashboard can show them.</summary>
    private static MemberPages PagesOf(ISwimCluster cluster)
    {
        var pages = cluster.GetPages();
        pages.AddFallback<AbsentJobsPage>(JobsPage.PageName);
        return pages;
    }

    private static bool IsBrief(HttpContext context) => context.Request.Query["brief"] == "true";
}
