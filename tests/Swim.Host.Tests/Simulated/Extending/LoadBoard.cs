namespace Swim.Host.Tests.Simulated;

/// <summary>Tells all instances once a second how busy this one is, and keeps what the active ones have told.</summary>
internal sealed class LoadBoard(IExtensionEffects effects, Func<byte> ownLoad) : Extension(effects)
{
    private readonly Dictionary<NodeIdentity, byte> _loads = [];

    public IReadOnlyDictionary<NodeIdentity, byte> Loads => _loads;

    public static ExtensionDriver<LoadBoard> Attach(IMemberContext member, Func<byte> ownLoad) =>
        member.Attach(effects => new LoadBoard(effects, ownLoad), new TopicUse("swim:load"));

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        foreach (var gone in members.Where(member => !IsActive(member)))
        {
            _loads.Remove(gone);
        }

        WakeAfter(TimeSpan.FromSeconds(1));
    }

    public override void Received(SwimMessage message)
    {
        if (message.Payload.Span is [var load] && IsActive(message.Sender))
        {
            _loads[message.Sender] = load;
        }
    }

    public override void Tick()
    {
        if (View.Phase == MemberPhase.Joined)
        {
            Effects.Publish(new[] { ownLoad() });
        }

        WakeAfter(TimeSpan.FromSeconds(1));
    }

    private bool IsActive(NodeIdentity member) => Member.StateOf(member).Standing == Standing.Active;
}
