using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>A request to a member that has a page. The reply is JSON.</summary>
/// <param name="Verb">One of the constants of this type.</param>
/// <param name="Text">The text to look up, or the argument of the action.</param>
/// <param name="Action">The action to carry out.</param>
/// <param name="Brief">The <see cref="PageQuery.IsBrief"/> of a reading.</param>
internal sealed record PageCall(string Verb, string? Text = null, string? Action = null, bool Brief = false)
{
    public const string Report = "report";
    public const string Read = "read";
    public const string Act = "act";
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(PageCall))]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class PageJson : JsonSerializerContext;

/// <summary>Finds and calls the other members that have a page. A member announces a page by subscribing to <c>swim:page/NAME</c>.</summary>
/// <param name="messenger">The member's messenger; null if the member has no message channels, and so can call no peer.</param>
internal sealed class PageCalls(ISwimCluster cluster, NodeMessenger? messenger)
{
    private const string Prefix = "swim:page/";

    /// <summary>The names of the pages that other members have.</summary>
    public IEnumerable<string> Names
    {
        get
        {
            var snapshot = cluster.Snapshot;

            return from member in snapshot.Members
                where messenger is not null
                from page in PagesIn(snapshot.GetMetadata(member.Identity))
                select page;
        }
    }

    /// <summary>The members that are down without having left or been removed, by the names of the pages that they had.</summary>
    public ILookup<string, NodeIdentity> SilentMembers
    {
        get
        {
            var snapshot = cluster.Snapshot;
            var offers =
                from member in snapshot.MembershipState
                where messenger is not null && !member.IsActive
                where snapshot.StandingOf(member.Identity) == Standing.Silent
                from page in PagesIn(snapshot.GetMetadata(member.Identity))
                select (Page: page, member.Identity);
            return offers.ToLookup(one => one.Page, one => one.Identity);
        }
    }

    /// <summary>Announces a page, and answers the calls for it until the member ends.</summary>
    public void Serve(string page, IMessageHandler handler)
    {
        try
        {
            _ = messenger?.SubscribeReserved(Prefix + page).RunAsync(handler);
        }
        catch (Exception exception) when (exception is SwimMessageException or ObjectDisposedException)
        {
            // The member has stopped, or has no room for another name. Its own dashboard still shows the page.
        }
    }

    /// <summary>
    /// Returns the peers that have a page. Suspects come last, and otherwise the oldest come first, because the oldest members hold the jobs.
    /// </summary>
    public List<NodeIdentity> MembersWith(string page)
    {
        var snapshot = cluster.Snapshot;
        var name = Prefix + page;

        return
        [
            .. from member in snapshot.Members
            where messenger is not null
            where snapshot.GetMetadata(member.Identity).Offer.Subscriptions.ContainsKey(name)
            orderby member.Status != MemberStatus.Alive, member.Identity.Generation
            select member.Identity,
        ];
    }

    /// <exception cref="InvalidOperationException">There is no usable reply. The message says why.</exception>
    public async Task<JsonElement> CallAsync(
        NodeIdentity member,
        string page,
        PageCall call,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var request = JsonSerializer.SerializeToUtf8Bytes(call, PageJson.Default.PageCall);
            var reply = await messenger!
                .CallReservedAsync(member, Prefix + page, request, timeout, cancellationToken)
                .ConfigureAwait(false);
            return PageReplies.Parse(reply.Span);
        }
        catch (Exception exception)
            when (exception is SwimMessageException or JsonException or ObjectDisposedException)
        {
            throw new InvalidOperationException(exception.Message, exception);
        }
    }

    private static IEnumerable<string> PagesIn(MemberMetadata metadata) =>
        from name in metadata.Offer.Subscriptions.Keys
        where name.StartsWith(Prefix, StringComparison.Ordinal)
        select name[Prefix.Length..];
}
