namespace Swim.Host;

/// <summary>
/// Notifies the extensions of a member when the member's view has changed. The view is compared once after each call that may have changed it.
/// </summary>
/// <param name="post">Queues work for the messenger. Changes go through that queue, so that the messenger learns of them before any extension does.</param>
internal sealed class ExtensionFeed(Action<Action<Messenger>> post) : Feature
{
    private readonly HashSet<NodeIdentity> _changed = [];
    private volatile Target? _target;
    private MemberView _told = MemberView.NotStarted;

    /// <summary>Starts notifying these extensions. Any thread may call it.</summary>
    public void Begin(AttachedExtensions extensions, Func<MemberView> read) =>
        _target = new Target(extensions, read);

    public override void LifeChanged(Life before, Life after)
    {
        if (MemberView.PhaseOf(before) != MemberView.PhaseOf(after) || before.Admission != after.Admission)
        {
            ScheduleComparison();
        }
    }

    public void ScheduleComparison() => DueAt = _target is null ? MemberClock.Never : 0;

    public void Published(ClusterEvent published) => _target?.Extensions.Tell(published);

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        ScheduleComparison();

        if (DueAt == 0)
        {
            _changed.Add(occurred.Identity);
            _changed.Add(occurred.HasBefore ? occurred.Before.Identity : occurred.Identity);
        }
    }

    public override void Probed(in SwimProbe probe) => ScheduleComparison();

    public override void Noticed(Finding finding) => ScheduleComparison();

    public override void Tick()
    {
        var target = _target!;
        var view = target.Read();

        if (_changed.Count > 0 || !view.HasFactsOf(_told))
        {
            NodeIdentity[] changed = [.. _changed];
            _changed.Clear();
            _told = view;
            post(_ => target.Extensions.Tell(changed));
        }
    }

    private sealed record Target(AttachedExtensions Extensions, Func<MemberView> Read);
}
