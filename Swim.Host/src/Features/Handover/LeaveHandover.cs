namespace Swim.Host;

/// <summary>
/// R17.8: leaves the cluster, and hands over to a member that stays. It works in rounds, each of which finds a successor and transfers to it.
/// <list type="number">
/// <item>
/// A member with data begins with a round before its leave, because a member of an earlier release takes nothing afterwards. That round ends
/// after one round trip if it finds no such member.
/// </item>
/// <item>The round after the leave hands over the leave itself, the recent leaves of others, and all data.</item>
/// <item>While the application stops, a further round follows each of its writes.</item>
/// </list>
/// </summary>
internal sealed class LeaveHandover(HostedMember member, Handovers parts) : Feature
{
    // A successor that leaves too needs to know the newest members, which may be the only ones that stay.
    private const int NamedNewcomers = 4;

    // Members that run foca confirm nothing, so custom broadcasts are only sent this often before the leave.
    private const int BlindBroadcasts = 8;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(5);

    private readonly HashSet<NodeIdentity> _ended = [];
    private UnconfirmedData _data = new(member, parts);
    private List<MemberRecord<NodeIdentity>> _records = [];
    private SuccessorSearch? _search;
    private LastCall? _lastCall;
    private (Transfer Requests, SharedData<NodeIdentity> Data)? _transfer;
    private Action? _left;
    private Action? _done;
    private long _beganAt;
    private bool _tellsSeeds;

    public override bool IsPolled => _search is not null;

    private bool HasLeft => member.Snapshot.HasLeft;

    private IEnumerable<NodeIdentity> Departed =>
        parts.RecentLeaves.All.Take(SuccessorSearch.FirstWindow).Select(one => one.Identity);

    private TimeSpan Timeout => member.Options.LeaveTimeout;

    /// <summary>How long silent members are waited for while no data is at stake.</summary>
    private TimeSpan Patience =>
        TimeSpan.FromTicks(Math.Min(member.Options.Config.ProbeRtt.Ticks, Timeout.Ticks / 4));

    /// <summary>Begins to leave, unless the member has begun already.</summary>
    /// <param name="isStopping">Whether the application stops, and may still write until <see cref="OwnWrites.AcceptsLate"/> is cleared.</param>
    public void Begin(bool isStopping)
    {
        if (HasLeft || _search is not null || member.IsStopped)
        {
            return;
        }

        member.Writes.AcceptsLate = isStopping && !member.Guard.IsOff;
        _beganAt = parts.Clock.Now;
        _tellsSeeds = parts.Joining is { HasMet: false } or { IsFetching: true };

        if (member.Options.Config.Syncs && _data.Any)
        {
            BeginRound();
        }
        else
        {
            Leave();
        }
    }

    /// <summary>Calls back once the leave is announced, or was given up.</summary>
    public void WhenLeft(Action left)
    {
        _left += left;
        CallBack();
    }

    /// <summary>Calls back once no round is in progress.</summary>
    public void WhenDone(Action done)
    {
        _done += done;
        CallBack();
    }

    /// <summary>Announces the leave now, if a round still delays it.</summary>
    public void Hurry()
    {
        if (_search is not null && !HasLeft)
        {
            Leave();
        }
    }

    public void Take(HandoverReply reply)
    {
        _search?.Take(reply);
        _lastCall?.Take(reply);

        if (_transfer?.Requests.Take(reply) == true && reply.Role == HandoverRole.Left)
        {
            _search!.Note(reply);
        }
    }

    public void NoteRefusal(NodeIdentity other) => (HasLeft ? _search : null)?.NoteRefusal(other);

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel) =>
        DueAt = _search is null ? DueAt : 0;

    /// <summary>A member that arrives while the last one stops can still get its data.</summary>
    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRenamed && member.Writes.AreLate)
        {
            BeginLateRound();
        }
    }

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.WroteLate)
        {
            BeginLateRound();
        }
        else if (finding is Finding.Rejoined)
        {
            EndRound();
            _data = new(member, parts);
            _ended.Clear();
            member.Writes.AcceptsLate = false;
        }
    }

    public override void Tick()
    {
        if (_search is { } search)
        {
            DueAt = member.Clock.After(Pace);
            Advance(search);
        }

        CallBack();
    }

    public override void Stop()
    {
        if (_search is not null)
        {
            GiveUp();
        }

        CallBack();
    }

    private void CallBack()
    {
        if (HasLeft || _search is null)
        {
            _left?.Invoke();
            _left = null;
        }

        if (_search is null)
        {
            _done?.Invoke();
            _done = null;
        }
    }

    private void Leave()
    {
        EndRound();

        try
        {
            for (
                var count = 0;
                count < BlindBroadcasts
                    && !member.Options.Config.Syncs
                    && member.Snapshot.Data.Broadcasts.Any();
                count++
            )
            {
                member.Instance.Broadcast(member.Runtime);
            }

            member.Instance.LeaveCluster(member.Runtime);
        }
        catch (Exception exception)
        {
            // The application's filter of broadcasts runs in these steps.
            Log.LeaveFailed(member.Logger, exception);
        }

        if (!HasLeft || member.Guard.IsOff)
        {
            return;
        }

        var alive = member.Snapshot.Members.Where(one => one.Status == MemberStatus.Alive);
        _records =
        [
            .. alive.OrderByDescending(one => one.Identity.Generation).Take(NamedNewcomers),
            .. parts.RecentLeaves.All,
        ];
        BeginRound();

        // Members that have just left get no gossip, and may still look for a successor.
        foreach (var other in Departed.Union(parts.Changes.Askers))
        {
            parts.Sender.Send(other, 0, QuestionFor(other));
        }
    }

    private void BeginLateRound()
    {
        if (_search is null && _data.Any)
        {
            _beganAt = parts.Clock.Now;
            BeginRound();
        }
    }

    private void BeginRound()
    {
        _search = new SuccessorSearch(member, parts, QuestionFor, ReadSeeds, _ended);
        _lastCall = new LastCall(member, parts, Departed, _search);
        DueAt = 0;
    }

    private void EndRound()
    {
        _search = null;
        _transfer = null;
        _records = [];
        DueAt = 0;
    }

    private AskedSeeds ReadSeeds() => _tellsSeeds ? parts.Seeds() : AskedSeeds.None;

    /// <summary>The question has as many records as fit, because that is all that an earlier release or another leaving member gets.</summary>
    private HandoverRequest QuestionFor(NodeIdentity other)
    {
        if (!HasLeft)
        {
            return HandoverRequest.Status;
        }

        var own = member.Instance.OwnRecord;
        var room =
            parts.Sender.RoomIn(PacketChannel.Datagram, other)
            - HandoverRequest.Status.Body.Length
            - member.Instance.SizeOf(own);
        var fitting = _records.TakeWhile(record => (room -= member.Instance.SizeOf(record)) >= 0);
        return HandoverRequest.Status with { Records = [.. fitting, own] };
    }

    private void Advance(SuccessorSearch search)
    {
        var waited = parts.Clock.GetElapsedTime(_beganAt);

        // The rest of the time is for the log and the files.
        if (HasLeft && waited >= 0.9 * Timeout)
        {
            GiveUp();
        }
        else if (!HasLeft && waited >= Timeout / 2)
        {
            Leave();
        }
        else if (_transfer is not null || TryBeginTransfer(search))
        {
            ContinueTransfer(search);
        }
        else if (!HasLeft && (search.HasSettled || IsExhausted(search) || waited >= Patience))
        {
            Leave();
        }
        else if (
            HasLeft
            && (IsExhausted(search) || (!_data.Any && (search.HasSettled || search.HasLasted(Patience))))
        )
        {
            Conclude(search);
        }
        else
        {
            search.Advance();

            // Silent members may have been replaced together with their machines.
            if (HasLeft && search.HasLasted(Patience))
            {
                _lastCall!.Advance(Patience / 2);
            }
        }
    }

    /// <summary>Data that was written before the first lookup of the seeds has ended waits for that lookup.</summary>
    private bool IsExhausted(SuccessorSearch search) =>
        search.IsExhausted && (ReadSeeds().AreComplete || !_data.Any);

    /// <summary>A ready member is preferred, because a joining member may not have found the rest of its cluster.</summary>
    private bool TryBeginTransfer(SuccessorSearch search)
    {
        var able = search
            .Found.Where(reply => (reply.Role == HandoverRole.Earlier) != HasLeft)
            .OrderByDescending(reply => _data.Suits(reply.Sender))
            .ToList();
        var best = able.Find(reply => reply.Role != HandoverRole.Joining && _data.Suits(reply.Sender));

        if ((best ?? (search.HasSettled ? able.FirstOrDefault() : null)) is not { } successor)
        {
            return false;
        }

        var requests = new Transfer(member, parts, successor.Sender);
        var data = member.Snapshot.Data;
        requests.AddRecords(_records, asked: QuestionFor(successor.Sender));
        _data.Load(requests, data, successor);
        _transfer = (requests, data);
        return true;
    }

    private void ContinueTransfer(SuccessorSearch search)
    {
        var (requests, data) = _transfer!.Value;
        var stays = search.Found.Any(reply => reply.Sender == requests.Peer);
        var isStalled = parts.Clock.GetElapsedTime(requests.AdvancedAt) >= Timeout / 4;

        if (!stays || isStalled)
        {
            search.Doubt(requests.Peer);
            _transfer = null;
            DueAt = 0;
            return;
        }

        requests.Advance();

        if (!requests.IsDone)
        {
            return;
        }

        if (requests.Omitted is [var item, ..])
        {
            Log.ItemNeedsStream(member.Logger, item.Kind, PrintableText.Of(item.Key), item.Length);
        }

        _data.Confirm(data);
        _transfer = null;
        DueAt = 0;

        if (HasLeft)
        {
            EndRound();
            BeginLateRound();
        }
        else if (!_data.Any)
        {
            Leave();
        }
    }

    /// <summary>Ends a round that has found no successor. That is no fault if this is the last member, or if earlier releases have all that it has.</summary>
    private void Conclude(SuccessorSearch search)
    {
        // A member that could not ask its seeds does not know that it is the last.
        var isUnsure = _data.Any && _lastCall!.IsOver && !parts.Joining.HasMet && parts.Seeds().HaveFailed;

        if (isUnsure || (search.Found.Any() ? _data.Any : !search.IsExhausted))
        {
            GiveUp();
        }
        else if (_data.Any && !_lastCall!.IsOver)
        {
            _lastCall.Advance(Patience / 2);
        }
        else
        {
            EndRound();
        }
    }

    private void GiveUp()
    {
        if (_data.Any)
        {
            Log.DataNotHandedOver(member.Logger, $"{_data}");
            _data.Confirm(member.Snapshot.Data);
        }
        else
        {
            Log.LeaveUnconfirmed(member.Logger);
        }

        EndRound();
    }
}
