using Swim.Core;

namespace Swim.Host;

/// <summary>
/// R17.9: brings a stopping member the application's values and events that it lacks. Its request for news has the checksums of its items, and the
/// reply has the notices of the ranges that differ. The next request names the notices whose contents it wants. No member keeps a list of changes,
/// so the asker can turn to any member, and misses nothing after an interruption.
/// </summary>
/// <param name="adopt">Takes items that the member need not hand over, because a member that stays has them.</param>
internal sealed class ItemNews(HostedMember member, Action<SharedItem<NodeIdentity>[]> adopt)
{
    // A range that keeps differing is named in each reply.
    private const int MaxNoticeBytes = 16 << 10;
    private const int MaxWanted = 256;

    private SharedItem<NodeIdentity>[] _wanted = [];
    private (uint Number, long Until, bool HasWanted)? _asked;

    /// <summary>Returns the items for the reply to a request.</summary>
    /// <param name="request">Its number chooses the range to begin with, so that all ranges get their turn.</param>
    /// <param name="room">The bytes that the reply has.</param>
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

    /// <summary>Adds the question for items to a request, unless the answer to an earlier one may be on its way.</summary>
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

    /// <summary>Takes the items of a reply, and returns whether to ask again at once.</summary>
    public bool TryAccept(HandoverReply reply)
    {
        var arrived = Array.FindAll(reply.Items, item => !item.IsNotice && IsLacking(item));
        adopt(arrived);

        if (_asked is not { } asked || !reply.Answers(asked.Number))
        {
            return false;
        }

        _asked = null;
        _wanted = [.. reply.Items.Where(item => item.IsNotice && IsLacking(item)).Take(MaxWanted)];

        // The core refuses an item for which it has no room, and asking for that again and again would not help.
        return _wanted.Length > 0 && (!asked.HasWanted || Array.Exists(arrived, item => !IsLacking(item)));
    }

    /// <summary>A member that has left answers no query, and takes no part in what Swim's own states decide.</summary>
    private static bool IsOfApplication(SharedItem<NodeIdentity> item) =>
        item.Kind is SharedItemKind.State or SharedItemKind.Event
        && !item.Key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal);

    private bool IsLacking(SharedItem<NodeIdentity> item) =>
        IsOfApplication(item) && member.Snapshot.Data.Lacks(item);
}
