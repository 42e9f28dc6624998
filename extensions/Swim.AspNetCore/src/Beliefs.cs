using System.Net;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>Answers what several members believe: of all members, or of one in particular.</summary>
internal static class Beliefs
{
    public static async Task AnswerAsync(HttpContext context, ISwimCluster cluster, BeliefGathering gathering)
    {
        IPEndPoint? focus = null;

        if (
            context.Request.RouteValues.ContainsKey(MemberAddress.Name)
            && !MemberAddress.TryRead(context, out focus, out var refusal)
        )
        {
            await refusal.ConfigureAwait(false);
            return;
        }

        var gathered = await gathering.ReadAsync(focus, context.RequestAborted).ConfigureAwait(false);
        await Answer
            .JsonAsync(
                context,
                StatusCodes.Status200OK,
                new BeliefComparison(gathered, cluster.Snapshot).View(focus),
                DashboardJson.Default.BeliefsView
            )
            .ConfigureAwait(false);
    }
}
