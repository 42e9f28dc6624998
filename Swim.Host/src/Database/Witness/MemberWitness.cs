using System.Collections.Frozen;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// R24.2: the witness votes of a member. A vote is a unique number in a row, and breaks a tie in favour of the first member that claims it. A change
/// makes a new object.
/// </summary>
/// <param name="Open">The vote of the member's own row that is still undecided, as far as the member knows; null until the member has a row.</param>
/// <param name="Won">The votes that the witness has given to the member.</param>
/// <param name="HasFailed">Whether the witness counts as failed (R24.1).</param>
internal sealed record WitnessVotes(long? Open, long[] Won, bool HasFailed);

/// <summary>R24.4: what the reads of one row have shown. The times are timestamps of the member's clock.</summary>
/// <param name="IsRenewed">Whether the row has changed within <see cref="WatchedRows.Lifetime"/>.</param>
/// <param name="ChangedAt">The latest time at which the process may have made a removal from a cache.</param>
/// <param name="QuietUntil">The process has made no removal between <paramref name="ChangedAt"/> and this time; null if no such time is known yet.</param>
/// <param name="UnchangedFor">How long the reads have shown the row unchanged.</param>
/// <param name="KnownFor">How long ago a read first showed the row.</param>
/// <param name="Reservations">R24.7: the leases that the process may hold or claim, as of the last read; null if its second row is missing.</param>
internal sealed record WatchedRow(
    bool IsRenewed,
    long ChangedAt,
    long? QuietUntil,
    TimeSpan UnchangedFor,
    TimeSpan KnownFor,
    WitnessReservations? Reservations
);

/// <summary>The rows of the other processes after one read.</summary>
/// <param name="Rows">What the reads have shown of each process.</param>
/// <param name="AfterVersion">R24.7: the version of this member's reservations that was stored before the read began.</param>
internal sealed record WitnessRead(IReadOnlyDictionary<NodeIdentity, WatchedRow> Rows, long AfterVersion);

/// <summary>
/// The witness of a member, as leases and caches see it. Any thread may use this class, and no call blocks. A member without a witness has an
/// instance too, which has no rows and no votes.
/// </summary>
internal sealed class MemberWitness
{
    private const string Capability = "swim:witness";

    private volatile ExtensionDriver<WitnessKeeper>? _keeper;
    private volatile WitnessVotes _votes = new(null, [], HasFailed: false);
    private volatile WitnessRead? _lastRead;
    private volatile OwnReservations _reservations = new(WitnessReservations.None, Version: 0);
    private volatile bool _hasCache;
    private long _removals;
    private long _storedVersion;

    /// <summary>
    /// Is raised when the votes, the rows or the stored reservations change. It is raised under the lock of the witness, so a handler must only post
    /// its work to a queue.
    /// </summary>
    public event Action? Changed;

    public bool IsPresent => _keeper is not null;

    public WitnessVotes Votes => _votes;

    /// <summary>Whether the member has a witness, and can use it.</summary>
    public bool Works => _votes is { Open: not null, HasFailed: false };

    /// <summary>The last read of the table; null unless <see cref="Watch"/> was called lately and that read has succeeded.</summary>
    public WitnessRead? LastRead => _lastRead;

    /// <summary>The rows of the last read; empty if <see cref="LastRead"/> is null.</summary>
    public IReadOnlyDictionary<NodeIdentity, WatchedRow> Rows =>
        _lastRead?.Rows ?? FrozenDictionary<NodeIdentity, WatchedRow>.Empty;

    public OwnReservations Reservations => _reservations;

    /// <summary>The version of the reservations that the database has acknowledged last.</summary>
    public long StoredVersion => Volatile.Read(ref _storedVersion);

    public bool HasCache => _hasCache;

    public long Removals => Volatile.Read(ref _removals);

    public static MemberWitness Of(IMemberContext member) => member.GetOrAdd(_ => new MemberWitness());

    /// <summary>Returns the witness of a member, and records that the member has a cache, which will count its removals at the witness.</summary>
    public static MemberWitness ForCacheOf(IMemberContext member)
    {
        var witness = Of(member);
        witness._hasCache = true;
        return witness;
    }

    public static bool IsUsedBy(MemberMetadata member) => member.Capabilities.Contains(Capability);

    /// <summary>Gives a member its witness, before that member starts.</summary>
    /// <exception cref="SwimMessageException">The member's offer has no room for the capability.</exception>
    public static ExtensionDriver<WitnessKeeper> Attach(
        IMemberContext member,
        IWitnessTable table,
        ILogger logger
    )
    {
        var witness = Of(member);
        member.AddCapability(Capability);
        var keeper = member.Attach(effects => new WitnessKeeper(
            effects,
            table,
            witness,
            member.CreateLogger(logger)
        ));
        witness._keeper = keeper;
        return keeper;
    }

    /// <summary>Counts a removal by a cache of this member. The next renewal writes the count into the member's row.</summary>
    public void CountRemoval() => Interlocked.Increment(ref _removals);

    /// <summary>R24.7: replaces this member's reservations, and requests an early renewal that writes them.</summary>
    public void Store(OwnReservations reservations)
    {
        _reservations = reservations;
        Post(keeper => keeper.RenewEarly());
    }

    /// <summary>Asks the <see cref="WitnessKeeper"/> to read the rows of the table during the next few seconds.</summary>
    public void Watch() => Post(keeper => keeper.Watch());

    /// <summary>R24.6: asks the <see cref="WitnessKeeper"/> to watch the row of a process that is believed to have ended, in case the row is renewed.</summary>
    public void WatchForReturn(NodeIdentity process) => Post(keeper => keeper.WatchForReturn(process));

    /// <summary>Asks the <see cref="WitnessKeeper"/> to claim a vote of the owner's row. The caller repeats this call while it needs the vote.</summary>
    public void AskForVote(NodeIdentity owner, long vote) => Post(keeper => keeper.AskForVote(owner, vote));

    public void Publish(WitnessVotes votes, WitnessRead? lastRead, long storedVersion)
    {
        if (votes != _votes || lastRead != _lastRead || storedVersion != _storedVersion)
        {
            Volatile.Write(ref _storedVersion, storedVersion);
            _votes = votes == _votes ? _votes : votes;
            _lastRead = lastRead;
            Changed?.Invoke();
        }
    }

    private void Post(Action<WitnessKeeper> request)
    {
        if (_keeper is { } keeper)
        {
            keeper.Post(() => request(keeper.Shared));
        }
    }
}
