namespace Swim.Host;

/// <summary>
/// Owns the <see cref="Life"/> of a member. Only the loop changes the life, and any thread may read it.
/// <para>
/// The core decides when the member meets a peer, is declared Down or has left. The core publishes its snapshot before it tells the host, so a reader could see
/// a peer in the snapshot together with an outdated stage. Each read therefore brings the life up to date with a snapshot.
/// </para>
/// </summary>
/// <param name="changed">Is called after each change, with the old and the new life.</param>
internal sealed class MemberLife(SwimInstance<NodeIdentity> instance, Life first, Action<Life, Life> changed)
{
    // Members whose starts differ by at most this time count as equally old, because their clocks differ.
    private const ulong ClockToleranceMicroseconds = 1_000_000;

    private readonly List<(Func<Life, bool> Holds, Action Work)> _waiting = [];
    private volatile Life _life = first;

    public Life Now => Read().Life;

    /// <summary>Returns the life, and a snapshot that is at least as new and therefore contains what a join has fetched.</summary>
    public (Life Life, SwimSnapshot<NodeIdentity> Snapshot) Read()
    {
        var life = _life;
        var snapshot = instance.Snapshot;
        var current = snapshot.ConnectionState switch
        {
            ConnectionState.Active when life.HasMetNobody => Meet(life, snapshot),
            ConnectionState.Defunct when snapshot.HasLeft && life.Stage < LifeStage.Left => life.Become(
                LifeStage.Left
            ),
            ConnectionState.Defunct when life.Stage < LifeStage.Down => life.Become(LifeStage.Down),
            _ => life,
        };
        return (current, snapshot);
    }

    /// <summary>Updates the life for an event of the core, before any feature (part of the member) receives the event.</summary>
    public void Follow(SwimEventKind kind)
    {
        // The snapshot does not show a first member that has left again within the same step.
        if (kind == SwimEventKind.Active && _life.HasMetNobody)
        {
            Publish(Meet(_life, instance.Snapshot));
        }
        else if (kind == SwimEventKind.Defunct)
        {
            Publish(Now);
        }
    }

    /// <inheritdoc cref="Life.Become"/>
    public void Become(LifeStage next) => Publish(Now.Become(next));

    /// <summary>Runs the waiting writes. It must not be called in the middle of a step of the core, because writes cannot run there.</summary>
    public void ReleaseWrites() => Publish(Now.ReleaseWrites());

    /// <inheritdoc cref="Life.Admit"/>
    public void Admit(Admission admission) => Publish(Now.Admit(admission));

    public void BeginStop() => Publish(Now.BeginStop());

    public void EndStop() => Publish(Now.EndStop());

    /// <summary>Runs work at once if the condition holds, and otherwise as soon as it holds, in the order of the calls. The work must not throw.</summary>
    public void When(Func<Life, bool> holds, Action work)
    {
        if (holds(Now))
        {
            work();
        }
        else
        {
            _waiting.Add((holds, work));
        }
    }

    /// <summary>Runs a write of a state when it no longer has to wait, which is at the member's stop at the latest.</summary>
    public void WhenWritable(Action write) => When(life => !life.HoldsWrites, write);

    /// <summary>
    /// R17.7: returns the life after the member has met its first peer. Even a member that has admitted the peer may lack state: if the member still waits
    /// for admission, or if the peer is older.
    /// </summary>
    private Life Meet(Life life, SwimSnapshot<NodeIdentity> snapshot)
    {
        var isOlder = snapshot.Members.Any(one => IsOlder(one.Identity, snapshot.Identity));
        var joins =
            snapshot.IsInFirstSync
            || (instance.Config.Syncs && (life.Admission == Admission.Waiting || isOlder));
        return life.Meet(joins, isNewcomer: !isOlder);
    }

    private static bool IsOlder(NodeIdentity other, NodeIdentity own) =>
        other.Generation + ClockToleranceMicroseconds < own.Generation;

    private void Publish(Life next)
    {
        var before = _life;

        if (next == before)
        {
            return;
        }

        _life = next;
        var due = _waiting.FindAll(one => one.Holds(next));
        _waiting.RemoveAll(one => one.Holds(next));
        due.ForEach(one => one.Work());
        changed(before, next);
    }
}
