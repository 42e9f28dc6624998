using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>The routes behind <c>swim tags</c>, <c>swim join</c> and <c>swim remove</c>. <see cref="Control"/> authorizes them.</summary>
internal static class MemberControl
{
    /// <summary>Sets and deletes tags. The tags are in the request's body, because they may be too long for a URL.</summary>
    public static async Task ChangeTagsAsync(HttpContext context, ISwimCluster cluster)
    {
        var change = ReadChange(await Control.ReadBodyAsync(context).ConfigureAwait(false));
        var tags = await cluster
            .ChangeTagsAsync(change.Set ?? [], change.Delete ?? [], context.RequestAborted)
            .ConfigureAwait(false);
        await Answer
            .JsonAsync(context, StatusCodes.Status200OK, new TagsView(tags), DashboardJson.Default.TagsView)
            .ConfigureAwait(false);
    }

    /// <summary>Joins through the seeds in the query string, and answers when each seed has answered or the timeout has passed.</summary>
    public static async Task JoinAsync(HttpContext context, ISwimCluster cluster)
    {
        var query = context.Request.Query;
        var seeds = query["seed"].OfType<string>().Select(ReadSeed).ToList();
        var control = await ControlOfAsync(cluster, context.RequestAborted).ConfigureAwait(false);
        var results = await control
            .JoinAsync(seeds, Control.Timeout(query["seconds"].ToString()), context.RequestAborted)
            .ConfigureAwait(false);
        var joined = new JoinedView(
            results.Count(result => result.Failure is null),
            [.. results.Select(ViewOf)]
        );
        await Answer
            .JsonAsync(context, StatusCodes.Status200OK, joined, DashboardJson.Default.JoinedView)
            .ConfigureAwait(false);
    }

    public static async Task RemoveAsync(HttpContext context, ISwimCluster cluster, BeliefGathering gathering)
    {
        var (member, stop) = (context.Request.Query["member"].ToString(), context.RequestAborted);
        var control = await ControlOfAsync(cluster, stop).ConfigureAwait(false);
        var missed = await MissedMembers.FindAsync(member, cluster, gathering, stop).ConfigureAwait(false);
        var removing = missed is { } reported
            ? cluster.RemoveReportedAsync(reported, stop)
            : control.RemoveMemberAsync(member, stop);
        var identity = await removing.ConfigureAwait(false);
        var snapshot = cluster.Snapshot;
        var hasLeft = snapshot.TryGetMember(identity, out var record) && record.HasLeft;
        var removed = new RemovedView(identity.ToString(), snapshot.GetMetadata(identity).Name, hasLeft);
        await Answer
            .JsonAsync(context, StatusCodes.Status200OK, removed, DashboardJson.Default.RemovedView)
            .ConfigureAwait(false);
    }

    private static async Task<ISwimControl> ControlOfAsync(ISwimCluster cluster, CancellationToken stop)
    {
        await cluster.WaitForStartAsync(stop).ConfigureAwait(false);
        return (ISwimControl)cluster.GetContext().Cluster!;
    }

    private static TagChangeView ReadChange(ReadOnlyMemory<byte> body)
    {
        const string Advice =
            """The body must be JSON such as {"set":{"zone":"eu-1"},"delete":["canary"]}.""";

        try
        {
            using var json = JsonDocument.Parse(body);
            var change = DashboardJson.Read<TagChangeView>(json.RootElement);
            return change is { Set: null, Delete: null } ? throw new ArgumentException(Advice) : change;
        }
        catch (JsonException exception)
        {
            throw new ArgumentException(Advice, exception);
        }
    }

    private static SeedAddress ReadSeed(string text)
    {
        try
        {
            return SeedAddress.Parse(text);
        }
        catch (FormatException exception)
        {
            throw new ArgumentException(exception.Message, exception);
        }
    }

    private static SeedView ViewOf(JoinResult result) =>
        new(result.Seed.ToString(), [.. result.Members.Select(member => member.ToString())], result.Failure);
}
