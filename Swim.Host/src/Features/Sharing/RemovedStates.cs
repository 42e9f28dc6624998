namespace Swim.Host;

/// <summary>The removals that this member has. It confirms and forgets those that the <see cref="StateSweeper"/> of a member names (R17.5).</summary>
internal sealed class RemovedStates(HostedMember member, StateLifetimes lifetimes) : Feature
{
    /// <summary>A member that is back within this time brings no removed key back.</summary>
    public static readonly TimeSpan Absence = TimeSpan.FromMinutes(10);

    // As long as the word to forget is fresh (R17.2): until then others may still tell us the removal.
    private static readonly TimeSpan Spent = TimeSpan.FromMinutes(1);

    private readonly Queue<(SharedItem<NodeIdentity> Asked, QueryFormat Query)> _asked = [];
    private readonly StateAgenda _spent = new();

    /// <summary>Those that are not spent, by when they came.</summary>
    public StateAgenda Kept { get; } = new();

    /// <summary>Until when a member that went is waited for.</summary>
    public long WaitsUntil { get; private set; }

    /// <summary>Another member may miss one that this one never knew: it answers how many seconds it still waits.</summary>
    public void TakeWait(QueryAnswer answer)
    {
        var seconds = new FieldReader(answer.Payload.Span).ReadNumber<ushort>();
        var wait = TimeSpan.FromSeconds(Math.Min(seconds, Absence.TotalSeconds));
        WaitsUntil = Math.Max(WaitsUntil, member.Clock.After(wait));
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        // One that left may rejoin with its table (R6.3), and one that began anew does not know whom it missed.
        if (occurred.Kind is SwimEventKind.MemberDown or SwimEventKind.MemberRenamed)
        {
            WaitsUntil = member.Clock.After(Absence);
        }
    }

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item.Kind == SharedItemKind.State)
        {
            Kept.Remove(item.Key);

            if (StateMark.IsRemoval(item) && RemovalsFormat.IsOfUser(item.Key))
            {
                Kept.Add(item, member.Clock.Now);
            }
        }
        else if (QueryFormat.Of(item) is { Name: RemovalsFormat.Confirm or RemovalsFormat.Forget } query)
        {
            _asked.Enqueue((item, query));
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        while (_asked.TryDequeue(out var next))
        {
            Take(next.Asked, next.Query);
        }

        foreach (var removal in _spent.Until(member.Clock.Now))
        {
            _spent.Remove(removal.Key);
            member.Instance.DropState(removal, member.Runtime);
        }

        DueAt = _spent.Earliest;
    }

    private void Take(SharedItem<NodeIdentity> asked, QueryFormat query)
    {
        foreach (var (key, version) in RemovalsFormat.Decode(query.Payload.Span, asked.Version))
        {
            // Gossip may be far behind. After this no older value is here.
            var removal = lifetimes.RemovalOf(key, version);
            member.Instance.Restate(removal, member.Runtime);

            if (query.Name == RemovalsFormat.Forget && Kept.Has(removal, MemberClock.Never))
            {
                Kept.Remove(key);
                member.Instance.SpendState(removal, member.Runtime);
                _spent.Add(removal, member.Clock.After(Spent));
            }
        }

        if (query.Name == RemovalsFormat.Confirm)
        {
            Confirm(asked);
        }
    }

    private void Confirm(SharedItem<NodeIdentity> asked)
    {
        var answer = new ContentWriter();
        answer.Write((int)(Math.Max(0, WaitsUntil - member.Clock.Now) / TimeSpan.TicksPerSecond));

        try
        {
            member.Instance.AnswerEvent(asked, answer.Written, member.Runtime);
        }
        catch (SwimException)
        {
            // This member has left, or is asked again.
        }
    }
}
