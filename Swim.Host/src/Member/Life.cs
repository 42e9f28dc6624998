namespace Swim.Host;

/// <summary>The stages of a member's life. <see cref="Life.Become"/> has the legal transitions.</summary>
internal enum LifeStage
{
    /// <summary>The member tries its seeds, and does not know yet whether there is a cluster.</summary>
    Seeking,

    /// <summary>The member has found no cluster, and acts alone. It may still meet a cluster.</summary>
    Alone,

    /// <summary>The member knows a cluster, and may still lack the items of that cluster (R17.7).</summary>
    Fetching,

    /// <summary>The member has met another member, and waits for no items.</summary>
    Ready,

    /// <summary>The cluster has declared the member Down for good (R4.4).</summary>
    Down,

    /// <summary>The member has announced its leave (R6.1).</summary>
    Left,

    /// <summary>The member's loop has ended.</summary>
    Stopped,
}

/// <summary>
/// A member's stage between start and stop, with some flags. <see cref="MemberLife"/> owns the current value, and every report of the member's start and stop
/// is derived from that value. The flags are not stages, because each flag can change while the stage stays.
/// </summary>
internal sealed record Life
{
    private Life() { }

    public LifeStage Stage { get; private init; }

    /// <summary>
    /// R16.4: whether writes of states wait, because they could get a lower version than a value that has not arrived yet. That wait is shorter
    /// than the search for a cluster, and than the fetch of a large state.
    /// </summary>
    public bool HoldsWrites { get; private init; }

    /// <summary>
    /// Whether the initial wait of the member's start is over, so that the messenger and the extensions work. The flag stays true when the member meets a
    /// cluster later or rejoins, because their work continues then.
    /// </summary>
    public bool HasJoined { get; private init; }

    /// <summary>Whether the member leaves because its application stops, and that application may still write (R17.8).</summary>
    public bool IsStopping { get; private init; }

    public Admission Admission { get; private init; }

    public bool IsAdmitted => Admission > Admission.Waiting;

    /// <summary>R17.12: whether the member can accept work, unless it is defunct.</summary>
    public bool CanServe => IsCurrent && IsAdmitted;

    /// <summary>Whether the member has ever known a peer, or has stopped looking for peers. A rejoin does not reset this flag.</summary>
    public bool HasEndedSearch { get; private init; }

    /// <summary>Whether the member has known no peer since its start or its rejoin.</summary>
    public bool HasMetNobody => Stage is LifeStage.Seeking or LifeStage.Alone;

    public bool IsFetching => Stage == LifeStage.Fetching;

    /// <summary>Whether the member has joined, and waits for no shared state.</summary>
    public bool HasState => HasJoined && !IsFetching;

    /// <summary>Whether the application need no longer wait for the join, because the member has its state and may act, or never will.</summary>
    public bool HasArrived => HasState && (IsAdmitted || Stage >= LifeStage.Down);

    public bool IsDefunct => Stage is LifeStage.Down or LifeStage.Left;

    /// <summary>Whether the member has left, and its application is finishing its last requests.</summary>
    public bool IsFinishing => Stage == LifeStage.Left && IsStopping;

    /// <summary>Whether the member lacks no state that it knows of.</summary>
    private bool IsCurrent { get; init; }

    /// <param name="seeks">Whether the member has seeds, and time to wait for them.</param>
    /// <param name="syncs">Whether the member's protocol can fetch states.</param>
    /// <param name="admission">What the member may do from the start.</param>
    public static Life AtStart(bool seeks, bool syncs, Admission admission) =>
        new Life
        {
            Stage = seeks ? LifeStage.Seeking : LifeStage.Alone,
            HoldsWrites = seeks && syncs,
            IsCurrent = !seeks,
            Admission = admission,
        }.Settled();

    /// <exception cref="InvalidOperationException">The transition from the current stage to <paramref name="next"/> is illegal.</exception>
    public Life Become(LifeStage next)
    {
        var life = (Stage, next) switch
        {
            (LifeStage.Seeking, LifeStage.Alone) => this,
            (LifeStage.Seeking or LifeStage.Alone, LifeStage.Fetching or LifeStage.Ready) => this with
            {
                HoldsWrites = true,
            },
            (LifeStage.Fetching, LifeStage.Ready) => this with { HoldsWrites = false },
            (<= LifeStage.Ready, LifeStage.Down) or (<= LifeStage.Down, LifeStage.Left) => this,

            // R6.3: a rejoin.
            (LifeStage.Down or LifeStage.Left, LifeStage.Alone or LifeStage.Fetching or LifeStage.Ready) =>
                this with
                {
                    IsStopping = false,
                },
            (_, LifeStage.Stopped) => this with { HoldsWrites = false, IsStopping = false },
            _ => throw new InvalidOperationException($"A member cannot go from {Stage} to {next}."),
        };
        life = life with
        {
            Stage = next,
            IsCurrent = next is LifeStage.Ready or LifeStage.Alone,
            HasEndedSearch = HasEndedSearch || next > LifeStage.Alone,
        };
        return life.Settled();
    }

    /// <summary>
    /// Returns the life after the member has met its first peer. A member that has acted alone and admits a newcomer is ready, because it has the whole state.
    /// Any other member must fetch the items.
    /// </summary>
    /// <param name="joins">Whether other members may have state that this member lacks.</param>
    /// <param name="isNewcomer">
    /// Whether the peer is no older than this member. A member that has begun the cluster keeps serving while it syncs with such a peer.
    /// </param>
    public Life Meet(bool joins, bool isNewcomer = false)
    {
        var met = Become(HoldsWrites || joins ? LifeStage.Fetching : LifeStage.Ready);
        return met with { IsCurrent = met.IsCurrent || (CanServe && isNewcomer && !HasEndedSearch) };
    }

    /// <summary>Returns the life with a higher admission, which also ends the search for a cluster.</summary>
    public Life Admit(Admission admission) =>
        (Stage == LifeStage.Seeking ? Become(LifeStage.Alone) : this) with
        {
            Admission = admission,
        };

    public Life ReleaseWrites() => (this with { HoldsWrites = false }).Settled();

    public Life BeginStop() => this with { IsStopping = true };

    public Life EndStop() => this with { IsStopping = false };

    private Life Settled() =>
        this with
        {
            HasJoined = HasJoined || (Stage != LifeStage.Seeking && !HoldsWrites),
        };
}
