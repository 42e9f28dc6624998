namespace Swim.Host;

/// <summary>
/// R17.8: leaves the cluster, and hands over to a successor, a member that stays. This class begins one round (one attempt to hand over) after another:
/// <list type="number">
/// <item>The first <see cref="LeaveRound"/> hands over the leave itself, the recent leaves of others, and all data.</item>
/// <item>While the application stops, a further <see cref="LeaveRound"/> follows each of its writes.</item>
/// <item>A round that fails is repeated while the application stops. Data that is still unconfirmed at the end of the stop is logged.</item>
/// </list>
/// </summary>
/// <remarks>The diagram at R17.8 in <c>spec/protocol.md</c> shows the normal course of the exchange.</remarks>
internal sealed class LeaveHandover(
    HostedMember member,
    HandoverSender sender,
    RecentLeaves leaves,
    RecentChanges changes,
    Func<Departure> createDeparture
) : Feature
{
    // How many of the newest members a handover names. A successor that leaves too needs to know them, because they may be the only members that stay.
    private const int NamedNewcomers = 4;

    // How often custom broadcasts are sent before the leave when syncs are off. The count is fixed, because members that run foca confirm nothing.
    private const int BlindBroadcasts = 8;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(5);

    private readonly HandoverForecast _forecast = new();
    private Departure? _departure;
    private volatile LeaveRound? _round;

    // Whether a round has failed, and the member waits to repeat it or is repeating it. A repetition does not delay the end of a stop.
    private bool _isRetrying;
    private long _retryAt;
    private long? _heardAt;
    private int _steps;
    private Action? _done;

    public override bool IsPolled => HasRound;

    /// <summary>Whether a round is in progress. Any thread may read it.</summary>
    public bool HasRound => _round is not null;

    /// <summary>Counts the steps of all rounds, so that another thread can see that the loop makes progress.</summary>
    public int Steps => Volatile.Read(ref _steps);

    /// <inheritdoc cref="HandoverForecast.TimeNeeded"/>
    public TimeSpan TimeNeeded => _forecast.TimeNeeded;

    /// <summary>Whether the member had the cluster's state when it began to leave.</summary>
    public bool WasReady => _departure?.WasReady == true;

    /// <summary>Announces the leave and begins the handover, unless the member has left already.</summary>
    /// <param name="isStopping">Whether the application stops, and may still write until <see cref="MemberLife.EndStop"/>.</param>
    public void Begin(bool isStopping)
    {
        if (member.Life.Now.Stage >= LifeStage.Left)
        {
            return;
        }

        if (isStopping && !member.Guard.IsOff)
        {
            member.Life.BeginStop();
        }

        _departure = createDeparture();
        _departure.HasHeard = member.Clock.Now - _heardAt < member.Options.Config.ProbeRtt.Ticks;
        _departure.HasMetNobody = member.Life.Now.HasMetNobody;
        Announce();

        if (!member.Snapshot.HasLeft || member.Guard.IsOff)
        {
            return;
        }

        var round = BeginRound(_departure, isFirst: true);

        // Members that have just left get no gossip, and may still look for a successor.
        foreach (var other in leaves.Latest.Union(changes.Askers))
        {
            sender.Send(other, 0, round.QuestionFor(other));
        }
    }

    /// <summary>Calls back once no round is in progress.</summary>
    public void WhenDone(Action done)
    {
        _done += done;
        CallBack();
    }

    /// <inheritdoc cref="UnconfirmedData.Adopt"/>
    public void Adopt(SharedItem<NodeIdentity>[] items)
    {
        if (items.Length > 0)
        {
            _departure?.Data.Adopt(items);
        }
    }

    public void OnReply(HandoverReply reply)
    {
        if (_departure?.NoteAlive(reply.Sender) == true && member.Life.Now.IsFinishing)
        {
            BeginLateRound();
        }

        _round?.OnReply(reply);
    }

    public override void Accepted(ReadOnlySpan<byte> packet, PacketChannel channel)
    {
        _heardAt = member.Clock.Now;
        _departure?.HasHeard = true;
        DueAt = _round is null ? DueAt : 0;
    }

    /// <summary>Begins a further round when a member comes up during the stop, because that member can still receive the data.</summary>
    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (
            occurred.Kind
                is SwimEventKind.MemberUp
                    or SwimEventKind.MemberRenamed
                    or SwimEventKind.MemberRefuted
            && member.Life.Now.IsFinishing
        )
        {
            BeginLateRound();
        }
    }

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.WroteLate)
        {
            // A write after a failed round restarts the round's timeout.
            if (_isRetrying)
            {
                _isRetrying = false;
                _departure!.NoteProgress();
            }

            BeginLateRound();
        }
    }

    /// <summary>Cancels the handover when the member rejoins. When the stop ends, gives up a retry that has found no successor.</summary>
    public override void LifeChanged(Life before, Life after)
    {
        if (before.IsDefunct && after.Stage <= LifeStage.Ready)
        {
            _departure = null;
            _isRetrying = false;
            SetRound(null);
        }
        else if (before.IsFinishing && !after.IsFinishing && _isRetrying && _round?.HasSuccessor != true)
        {
            GiveUp(_departure!.Data);
        }
    }

    public override void Tick()
    {
        if (_isRetrying && member.Clock.Now >= _retryAt)
        {
            BeginLateRound();
        }

        if (_round is { } round)
        {
            Interlocked.Increment(ref _steps);
            var wasTransferring = round.State == RoundState.Transferring;
            round.Advance();
            DueAt = wasTransferring && round.State != RoundState.Transferring ? 0 : member.Clock.After(Pace);

            if (round.IsOver)
            {
                Follow(round, _departure!);
            }
        }

        if (_round is null)
        {
            _forecast.Reset();
        }
        else
        {
            _forecast.Update(_departure!.Clock, _departure.Data);
        }

        DueAt = _round is null && _isRetrying ? Math.Min(DueAt, _retryAt) : DueAt;
        CallBack();
    }

    public override void Stop()
    {
        if (_round is not null)
        {
            GiveUp(_departure!.Data);
        }

        CallBack();
    }

    private void Follow(LeaveRound ended, Departure departure)
    {
        if (ended.State == RoundState.GivenUp && member.Life.Now.IsFinishing && departure.Data.Any)
        {
            SetRound(null);
            _isRetrying = true;
            _retryAt = member.Clock.After(member.Options.Config.ProbeRtt);
        }
        else if (ended.State == RoundState.GivenUp)
        {
            GiveUp(departure.Data);
        }
        else
        {
            SetRound(null);
            _isRetrying = false;

            // The application may have written during the transfer.
            if (ended.State == RoundState.Confirmed)
            {
                BeginLateRound();
            }
        }
    }

    private void CallBack()
    {
        if (_round is null)
        {
            _done?.Invoke();
            _done = null;
        }
    }

    private void Announce()
    {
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
    }

    private void BeginLateRound()
    {
        if (_round is not null)
        {
            return;
        }

        if (_departure is { Data.Any: true } departure)
        {
            departure.NoteProgress();
            BeginRound(departure, isFirst: _isRetrying && departure.Data.IsNothingConfirmed);
        }
        else
        {
            _isRetrying = false;
        }
    }

    /// <param name="isFirst">Whether no successor has received the records of other members yet.</param>
    private LeaveRound BeginRound(Departure departure, bool isFirst)
    {
        var alive = member.Snapshot.Members.Where(one => one.Status == MemberStatus.Alive);
        var newest = alive.OrderByDescending(one => one.Identity.Generation).Take(NamedNewcomers);
        var round = new LeaveRound(
            member,
            sender,
            leaves,
            departure,
            isFirst ? [.. newest, .. leaves.All] : []
        );
        SetRound(round);
        return round;
    }

    private void SetRound(LeaveRound? round)
    {
        _round = round;
        DueAt = 0;
    }

    private void GiveUp(UnconfirmedData data)
    {
        if (data.Describe() is { } missing)
        {
            Log.DataNotHandedOver(member.Logger, missing);
        }
        else if (!data.Any)
        {
            Log.LeaveUnconfirmed(member.Logger);
        }

        data.Confirm(member.Snapshot.Data);
        _isRetrying = false;
        SetRound(null);
    }
}
