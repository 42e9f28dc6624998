using Swim.Core;

namespace Swim.Host;

/// <summary>
/// R17.9: brings a stopping member the application's values and events that it lacks. A request has the checksums of the member's items, and the reply has the
/// notices (items without their content) of the ranges that differ. The next request names the notices whose contents are wanted. No member keeps a list of
/// changes, so the asker can turn to any member, and misses nothing after an interruption.
/// </summary>
/// <param name="adopt">Stores items that the member need not hand over, because a member that stays has them.</param>
internal sealed class ItemNews(HostedMember member, Action<SharedItem<NodeIdentity>[]> adopt)
{
    // Limits the bytes of the notices in a reply, because a range that keeps differing is named in each reply.
    private const int MaxNoticeBytes = 16 << 10;
    private const int MaxWanted = 256;

    private SharedItem<NodeIdentity>[] _wanted = [];
    private (uint Number, long Until, bool HasWanted)? _asked;

    /// <summary>Returns the items for the reply to a request.</summary>
    /// <param name="request">The request. Its number chooses the first range, so that all ranges get their turn.</param>
    /// <param name="room">The bytes that are available in the reply.</param>
    public static SharedItem<NodeIdentity>[] Answer(
        HostedMember member,
        HandoverNote request,
        IEnumerable<SharedItem<NodeIdentity>> wanted,
        int room
    )
    {
        var data = member.Snapshot.Data;
        var noticeRoom = MaxNoticeBytes;
        var notices = ItemComparison
            .Differing(data, request.Body.Span)
            .Where(IsOfApplication)
            .OrderBy(item =>
                (uint)(data.RangeOf(item, DigestModule.Ranges) + request.Number) % DigestModule.Ranges
            )
            .Select(item => item.Notice)
            .TakeWhile(notice => (noticeRoom -= member.Instance.SizeOf(notice)) >= 0);
        room -= MaxNoticeBytes;
        var contents = wanted
            .Where(IsOfApplication)
            .Select(data.Find)
            .OfType<SharedItem<NodeIdentity>>()
            .Where(item => !item.IsNotice)
            .TakeWhile(item => (room -= member.Instance.SizeOf(item)) >= 0);
        return [.. contents, .. notices];
    }

    /// <summary>Adds the checksums and the wanted notices to a request, unless the answer to an earlier request may still arrive.</summary>
    public HandoverRequest AddQuestion(HandoverRequest request, uint number)
    {
        if (member.Clock.Now < _asked?.Until)
        {
            return request;
        }

        var wanted = _wanted;
        _wanted = [];
        _asked = (number, member.Clock.After(member.Options.Config.ProbePeriod), wanted.Length > 0);
        return request with
        {
            Body = ItemComparison.WriteChecksums(member.Snapshot.Data, DigestModule.Ranges),
            Items = wanted,
        };
    }

    /// <summary>Stores the items of a reply, and returns whether to ask again at once.</summary>
    public bool TryAccept(HandoverReply reply)
    {
        var arrived = Array.FindAll(reply.Items, item => !item.IsNotice && IsLacking(item));
        adopt(arrived);

        if (_asked is not { } asked || reply.Number != asked.Number)
        {
            return false;
        }

        _asked = null;
        _wanted = [.. reply.Items.Where(item => item.IsNotice && IsLacking(item)).Take(MaxWanted)];

        // Ask again only after progress, because the core refuses an item for which it has no room, however often the item is requested.
        return _wanted.Length > 0 && (!asked.HasWanted || Array.Exists(arrived, item => !IsLacking(item)));
    }

    /// <summary>Returns whether an item is a value or event of the application. A member that has left needs no queries or states of Swim.</summary>
    private static bool IsOfApplication(SharedItem<NodeIdentity> item) =>
        item.Kind is SharedItemKind.State or SharedItemKind.Event
        && !item.Key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal);

    private bool IsLacking(SharedItem<NodeIdentity> item) =>
        IsOfApplication(item) && member.Snapshot.Data.Lacks(item);
}
