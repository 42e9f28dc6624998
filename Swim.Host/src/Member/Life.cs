namespace Swim.Host;

/// <summary>The stages of a member's life. <see cref="Life.Become"/> has the legal transitions.</summary>
internal enum LifeStage
{
    /// <summary>It tries its seeds, and does not know yet whether there is a cluster.</summary>
    Seeking,

    /// <summary>It has found no cluster, and acts alone. It may still meet one.</summary>
    Alone,

    /// <summary>It knows a cluster, and may still lack the items of that cluster (R17.7).</summary>
    Fetching,

    /// <summary>It has met another member, and waits for no items.</summary>
    Ready,

    /// <summary>The cluster has declared it Down for good (R4.4).</summary>
    Down,

    /// <summary>It has announced its leave (R6.1).</summary>
    Left,

    /// <summary>Its loop has ended.</summary>
    Stopped,
}

/// <summary>
/// Where a member stands in its life. <see cref="MemberLife"/> owns the current value, and all that is said about the member's start and stop is
/// a mapping of it. The flags are not stages, because each can change while the stage stays.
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
    /// Whether the first wait of its start is over, so that its messenger and its extensions work. It stays true when the member meets a cluster
    /// later or rejoins, because their work continues then.
    /// </summary>
    public bool HasJoined { get; private init; }

    /// <summary>
    /// Whether it leaves because its application stops, and that application may still write (R17.8). This begins before the stage
    /// <see cref="LifeStage.Left"/> if a member of an earlier release delays the leave.
    /// </summary>
    public bool IsStopping { get; private init; }

    /// <summary>
    /// R17.12: whether it can take work, unless it is defunct. A member that acts alone can once it has no seed to wait for. That stays so
    /// whatever later instances do, because a new pod that fails must not take the running one out of service.
    /// </summary>
    public bool CanServe { get; private init; }

    /// <summary>Whether it has ever known another member, or has ceased to look for one. A rejoin does not reset this.</summary>
    public bool HasEndedSearch { get; private init; }

    public Readiness Readiness =>
        Stage switch
        {
            LifeStage.Down => Readiness.DeclaredDown,
            LifeStage.Left or LifeStage.Stopped => Readiness.Left,
            _ when CanServe => Readiness.Ready,
            LifeStage.Fetching => Readiness.Fetching,
            _ => Readiness.Unadmitted,
        };

    /// <summary>Whether it has known no other member since its start or its rejoin.</summary>
    public bool HasMetNobody => Stage is LifeStage.Seeking or LifeStage.Alone;

    public bool IsFetching => Stage == LifeStage.Fetching;

    /// <summary>Whether it has joined, and waits for no shared state.</summary>
    public bool HasState => HasJoined && !IsFetching;

    public bool IsDefunct => Stage is LifeStage.Down or LifeStage.Left;

    /// <summary>Whether it has left, and its application finishes its last requests.</summary>
    public bool IsFinishing => Stage == LifeStage.Left && IsStopping;

    /// <param name="seeks">Whether it has seeds, and time to wait for them.</param>
    /// <param name="syncs">Whether its protocol can fetch states.</param>
    public static Life AtStart(bool seeks, bool syncs) =>
        new Life
        {
            Stage = seeks ? LifeStage.Seeking : LifeStage.Alone,
            HoldsWrites = seeks && syncs,
        }.Settled();

    /// <exception cref="InvalidOperationException">No member goes from its stage to that one.</exception>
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
            CanServe = next == LifeStage.Ready || (next == LifeStage.Alone && HasEndedSearch),
            HasEndedSearch = HasEndedSearch || next > LifeStage.Alone,
        };
        return life.Settled();
    }

    /// <summary>A member that has acted alone, and now lets a newcomer in, has all that there is. Any other member must fetch the items.</summary>
    /// <param name="joins">Whether the state may be elsewhere.</param>
    /// <param name="isNewcomer">Whether the other is no older. A member that has begun the cluster keeps serving while it syncs with such a one.</param>
    public Life Meet(bool joins, bool isNewcomer = false)
    {
        var met = Become(HoldsWrites || joins ? LifeStage.Fetching : LifeStage.Ready);
        return met with { CanServe = met.CanServe || (CanServe && isNewcomer && !HasEndedSearch) };
    }

    /// <summary>Decides for a member that acts alone, and has never met another, by whether it has a seed to wait for.</summary>
    public Life ServeAlone(bool awaitsSeed = false) =>
        Stage == LifeStage.Alone && !HasEndedSearch ? this with { CanServe = !awaitsSeed } : this;

    public Life ReleaseWrites() => (this with { HoldsWrites = false }).Settled();

    public Life BeginStop() => this with { IsStopping = true };

    public Life EndStop() => this with { IsStopping = false };

    private Life Settled() =>
        this with
        {
            HasJoined = HasJoined || (Stage != LifeStage.Seeking && !HoldsWrites),
        };
}
