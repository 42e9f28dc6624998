namespace Swim.Host;

/// <summary>
/// Looks for processes that a leaving member does not know, before the member concludes that it is the last. A member gets no gossip after its leave, so a
/// deployment may have replaced all its known peers. And a member that has restarted without a seed waits to be found. So this search asks the seeds, the
/// members that are Down, and the addresses of recent leaves. A process that answers enters the member table.
/// </summary>
/// <param name="search">Knows the members that this round has already found gone.</param>
internal sealed class UnknownPeerSearch(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    IEnumerable<NodeIdentity> departed,
    SuccessorSearch search
)
{
    private const int MaxAsked = 64;

    // How many Announces are sent at once. A seed that is alone answers only once it knows of the leave, which it learns from the first Announce.
    private const int Announces = 2;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(10);

    private HashSet<NodeIdentity>? _silent;
    private HandoverTime? _lookupEndsAt;
    private HandoverTime _endsAt;
    private HandoverTime _askAt;
    private int _rounds;

    /// <summary>Whether no address has a process that stays, or the wait for the silent addresses has expired.</summary>
    public bool IsOver => _silent is not null && (_silent.Count == 0 || clock.Now >= _endsAt);

    /// <summary>Whether an address has stayed silent, and nothing shows that its process has left or ended.</summary>
    public bool HasUnexplainedSilence =>
        _silent?.Any(address =>
            member.Snapshot.TryGetMember(address, out var known)
                ? DownMemberPolling.IsSilent(member, known)
                : !member.Seeds.IsIndirect(address)
        ) == true;

    public void OnReply(HandoverReply reply)
    {
        if (reply.Role == HandoverRole.Left)
        {
            _silent?.Remove(NodeIdentity.Unknown(reply.Sender.EndPoint));
        }
    }

    /// <param name="timeout">How long a process that has just started may need for its answer.</param>
    public void Advance(TimeSpan timeout)
    {
        if (_lookupEndsAt is null)
        {
            _lookupEndsAt = clock.After(member.Options.Config.ProbeRtt / 5);
            member.Notice(new Finding.SeedsWanted());
        }

        if (_silent is null && (member.Seeds.IsComplete || clock.Now >= _lookupEndsAt))
        {
            var former = departed.Select(one => NodeIdentity.Unknown(one.EndPoint));
            _silent =
            [
                .. member
                    .Seeds.Others.Union(DownMemberPolling.AddressesOfSilent(member))
                    .Union(former)
                    .Where(MayHaveProcess)
                    .Take(MaxAsked),
            ];
            _endsAt = clock.After(timeout);
        }

        if (_silent is not null && !IsOver && clock.Now >= _askAt)
        {
            _rounds++;
            _askAt = clock.After(_rounds * _rounds * FirstBackoff);
            _silent.ToList().ForEach(Ask);
        }
    }

    private bool MayHaveProcess(NodeIdentity address) =>
        member.Networks.Allows(address)
        && !search.HasFoundGone(
            member.Snapshot.TryGetMember(address, out var known) ? known.Identity : address
        );

    private void Ask(NodeIdentity address)
    {
        // The check goes first, because a machine reports only a few closed ports in a row.
        member.Judge.AwaitVacancy(address, () => _silent!.Remove(address));

        for (var count = 0; count < Announces; count++)
        {
            sender.TellSeed(address);
        }

        // The process that has left may still hold the port.
        if (member.Snapshot.TryGetMember(address, out var known) && !known.IsActive)
        {
            sender.Send(known.Identity, 0, HandoverRequest.Status);
        }
    }
}
