namespace Swim.Host;

/// <summary>Says that the table of states fills, before it is full, and that it overflows (R17.10).</summary>
internal sealed class StateRoomHint(HostedMember member, HintBoard hints) : Feature
{
    // Apart, so that a table near the bound is logged once.
    private const double Begins = 0.8;
    private const double Ends = 0.7;

    private const string Text =
        "The shared state has reached 80% of its room (32,768 keys, 64 MiB); when it is full, new keys are refused. "
        + "Remove keys that are done with (RemoveStateAsync), or set them with a lifetime. "
        + "Their room comes back within minutes, once all members run a version that can remove keys.";

    private const string OverflowText =
        "The shared state has twice the values that it has room for, because members have added them at the same time or behind a partition. "
        + "This member drops further values of others, so the members may differ. "
        + "Remove keys that are done with (RemoveStateAsync); the members then agree again within minutes.";

    // Nothing is delivered when room comes back.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private bool _stands;

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item.Kind == SharedItemKind.State && !_stands)
        {
            Tick();
        }
    }

    public override void Tick()
    {
        _stands = member.Snapshot.StateUtilization >= (_stands ? Ends : Begins);
        hints.Set(SwimHintKind.StateFills, "", _stands ? Text : null);
        hints.Set(
            SwimHintKind.StateFills,
            "overflow",
            member.Snapshot.DoesStateOverflow ? OverflowText : null
        );
        DueAt = member.Clock.After(_stands ? Period : null);
    }
}
