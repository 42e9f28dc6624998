using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>A job or a kind of workers that is a class.</summary>
/// <param name="DefaultLease">The lease of the job, or of the first group of workers, at a member that has no origin.</param>
internal sealed record ClassWork(Type Class, LeaseId DefaultLease, MemberFilter Filter, ILogger Logger);

/// <summary>
/// R22.18: chooses the lease of each job and kind of workers that is a class, so that a moved class keeps its lease, and two applications do not share one.
/// The work begins under its default lease, and is restarted if it needs another.
/// </summary>
internal sealed class LeaseChoice(IExtensionEffects effects) : Extension(effects)
{
    // The most marks of a member, which then take 7 KB of its metadata. Further work keeps its default lease.
    private const int MaxMarks = 256;

    // How long a conflict lasts before this member leaves a lease. In that time, it learns which other members have the lease.
    private static readonly TimeSpan ConflictTime = TimeSpan.FromSeconds(1);

    private readonly List<Work> _works = [];
    private uint _application;
    private bool _isStopping;

    /// <summary>Announces the origin of a member.</summary>
    /// <param name="application">The name of the application; null to keep the name, if the member has one.</param>
    public static void Announce(IMemberContext member, string? application)
    {
        using var scope = Of(member).Enter();
        var choice = scope.Extension;
        choice._application = application is null ? choice._application : (uint)NameHash.Of(application);
        choice.Announce();
    }

    /// <summary>Runs work under the lease that it needs, until the member stops.</summary>
    /// <param name="attach">Starts the work under the lease with that number.</param>
    public static void Run<T>(IMemberContext member, ClassWork setup, Func<ulong, ExtensionDriver<T>> attach)
        where T : LeasedExtension
    {
        var work = new Work(setup with { Logger = member.CreateLogger(setup.Logger) }, Start);
        using var scope = Of(member).Enter();

        if (scope.Extension._works.Count < MaxMarks)
        {
            scope.Extension._works.Add(work);
            scope.Extension.Announce();
        }

        work.Running = Start(work.Mark.Lease);

        RunningWork Start(ulong lease)
        {
            var driver = attach(lease);
            return new(driver.Shared.Ended, End, driver);

            void End()
            {
                using var own = driver.Enter();
                own.Extension.End();
            }
        }
    }

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => Tick();

    public override void Finish(Ending ending) => _isStopping = true;

    public override void Stop() => _isStopping = true;

    public override void Tick()
    {
        if (_isStopping || _works.Count == 0 || View.Snapshot is not { } snapshot)
        {
            return;
        }

        var own = snapshot.GetMetadata(snapshot.Identity);

        // The instances of one build usually announce the same text, so only the oldest of them is compared. The own application comes first.
        MemberMetadata[] older =
        [
            .. snapshot
                .ByAge()
                .TakeWhile(member => member != snapshot.Identity)
                .Select(snapshot.GetMetadata)
                .DistinctBy(member => (member.Offer.Origin, member.Tags.GetValueOrDefault(ServiceTag.Key)))
                .OrderBy(member => Origin.AreDifferentApplications(own, member)),
        ];

        foreach (var work in _works)
        {
            var mark = Choose(work, own, older);

            if (mark != work.Mark)
            {
                Change(work, mark);
            }
        }
    }

    private static ExtensionDriver<LeaseChoice> Of(IMemberContext member) =>
        member.GetOrAdd(own => own.Attach(effects => new LeaseChoice(effects)));

    /// <summary>The oldest member with the same work decides. That member leaves its lease if an older member uses the lease for other work.</summary>
    private WorkMark Choose(Work work, MemberMetadata own, MemberMetadata[] older)
    {
        var mark = work.Mark;
        var (same, hasConflict) = FindOlderMarks(mark, own, older);
        var chosen = same is { } other
            ? mark with
            {
                FirstClass = other.FirstClass,
                Lease = other.Lease,
            }
            : mark;
        hasConflict &= same is null && mark.Lease != work.OwnLease;
        work.ConflictSince = hasConflict ? work.ConflictSince ?? Now.Ticks : null;
        var usual = work.Setup.DefaultLease.Kind;

        if (!hasConflict && chosen.Lease == usual)
        {
            return chosen;
        }

        // No change of the view shows that a list of leases has arrived.
        var isShared = IsDefaultLeaseShared(work.Setup);

        if (hasConflict || isShared != false)
        {
            WakeAfter(ConflictTime);
        }

        var mayLeave =
            isShared == false && !View.AwaitsSync && Now.Ticks - work.ConflictSince >= ConflictTime.Ticks;
        return chosen with
        {
            Lease =
                isShared == true ? usual
                : mayLeave ? work.OwnLease
                : chosen.Lease,
        };
    }

    /// <summary>Returns the mark of the first member with the same work, and whether a member has other work under this member's lease.</summary>
    private static (WorkMark? Same, bool HasConflict) FindOlderMarks(
        WorkMark mark,
        MemberMetadata own,
        MemberMetadata[] older
    )
    {
        var marks = older.ToLookup(
            member => Origin.HaveSameWork(own, member, mark.Name),
            member => Origin.Of(member)?.MarkOf(mark.Name)
        );
        return (marks[true].FirstOrDefault(), marks[false].Any(other => other?.Lease == mark.Lease));
    }

    /// <summary>
    /// Whether a member without an origin competes for the default lease; null while that is unknown. Such a member follows no other lease, and would do this
    /// application's work a second time.
    /// </summary>
    private bool? IsDefaultLeaseShared(ClassWork work)
    {
        var snapshot = View.Snapshot!;
        bool? isShared = false;

        foreach (var member in snapshot.Members.Select(record => record.Identity))
        {
            var metadata = snapshot.GetMetadata(member);

            if (Origin.Of(metadata) is null && work.Filter.Matches(metadata))
            {
                isShared |=
                    metadata.Capabilities.Contains(work.DefaultLease.TurnName)
                    | MemberLeases.Of(Member).IsAt(member, work.DefaultLease);
            }
        }

        return isShared;
    }

    /// <summary>Announces a new mark. Under a new lease, the work starts only after it has ended and released the earlier lease.</summary>
    private void Change(Work work, WorkMark mark)
    {
        var hasOtherLease = mark.Lease != work.Mark.Lease;
        work.Mark = mark;
        Announce();

        if (hasOtherLease && mark.Lease != work.Setup.DefaultLease.Kind)
        {
            Action<ILogger> log = mark.Lease == work.OwnLease ? JobLog.HasNamesake : JobLog.HasMoved;
            log(work.Setup.Logger);
        }

        if (hasOtherLease && work.Running is { } running)
        {
            work.Running = null;
            Effects.Defer(running.End);
            Effects.When(running.Ended, _ => Restart(running.Driver));
        }

        void Restart(IDisposable ended)
        {
            Effects.Defer(ended.Dispose);
            work.Running = _isStopping ? null : work.Start(work.Mark.Lease);
        }
    }

    private void Announce() =>
        Member.SetOrigin(new Origin(_application, _works.Select(work => work.Mark)).ToString());

    private sealed record RunningWork(Task Ended, Action End, IDisposable Driver);

    private sealed class Work
    {
        public Work(ClassWork setup, Func<ulong, RunningWork> start)
        {
            (Setup, Start) = (setup, start);
            OwnLease = NameHash.Of($"{setup.Class} {setup.Class.Assembly.GetName().Name}");
            Mark = new(
                (uint)setup.DefaultLease.Family,
                (uint)OwnLease,
                (uint)OwnLease,
                setup.DefaultLease.Kind
            );
        }

        public ClassWork Setup { get; }

        public Func<ulong, RunningWork> Start { get; }

        /// <summary>The lease that no other class gets by default.</summary>
        public ulong OwnLease { get; }

        public WorkMark Mark { get; set; }

        /// <summary>Null while the work changes its lease.</summary>
        public RunningWork? Running { get; set; }

        public long? ConflictSince { get; set; }
    }
}
