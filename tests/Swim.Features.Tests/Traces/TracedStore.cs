using Swim.Core;

namespace Swim.Features.Tests;

/// <summary>Writes a line for each phase of a member's life, and for each step of its core that concerns a value of the shared state.</summary>
internal sealed class TracedStore : IStepObserver<NodeIdentity>
{
    private readonly IdentityOperations<NodeIdentity> _identities = new(NodeIdentityCodec.Instance);
    private readonly int _number;
    private readonly VirtualProcess _process;
    private readonly StepTrace _trace;
    private readonly TracedValues _values;
    private bool _isJoining = true;

    public TracedStore(VirtualProcess process, int number, StepTrace trace, TracedValues values)
    {
        (_process, _number, _trace, _values) = (process, number, trace, values);
        Add("Start");
        process.Killed += () => Add("End");
    }

    public Rules<NodeIdentity> Observe(Rules<NodeIdentity> rules) => rules;

    public void Stepping()
    {
        if (_isJoining && _process.IsReady)
        {
            _isJoining = false;
            Add("Ready");
        }
    }

    public void Stepped(
        State<NodeIdentity> before,
        in Event<NodeIdentity> @event,
        State<NodeIdentity> after,
        Effects<NodeIdentity> effects
    )
    {
        var data = new SharedData<NodeIdentity>(after, _identities);

        if (after.HasLeft && !before.HasLeft)
        {
            Add("Leave");
        }
        else if (@event is { IsChangeState: true, change: StateChange.SayAt })
        {
            var written = data.Find(@event.state)!;
            _values.NoteWrite(written, _process.Cluster.Ticks);
            Add("Write", written);
        }
        else if (@event is { IsChangeState: true, change: StateChange.Restate })
        {
            Add("Adopt", @event.state);
        }
        else if (@event.IsPacketReceived && IsBelieved(@event.packet, after) && StatesOf(@event.packet).Any())
        {
            Add("Hear", [.. StatesOf(@event.packet)]);
        }
        else
        {
            return;
        }

        var requests = effects
            .OfType<Effect<NodeIdentity>.Send>()
            .Where(send => send.Item.Header.Kind == MessageKind.ItemRequest);
        _trace.Show(
            new
            {
                values = new { set = data.Items.Select(_values.Of) },
                clock = TracedValues.VersionOf(after.Shared.Clock),
                requested = new
                {
                    set = requests.SelectMany(request => StatesOf(request.Item)).Select(TracedValues.KeyOf),
                },
            }
        );
    }

    public void RolledBack() { }

    public void ConfigChanged(SwimConfig config) { }

    private static IEnumerable<SharedItem<NodeIdentity>> StatesOf(Packet<NodeIdentity> packet) =>
        packet.Items.Where(item => item.Kind == SharedItemKind.State);

    /// <summary>
    /// Whether the trace includes a packet. The model has no membership, so the trace leaves out what R9.4 discards: packets of members that are not
    /// active.
    /// </summary>
    private bool IsBelieved(Packet<NodeIdentity> packet, State<NodeIdentity> state) =>
        packet.Header.Kind != MessageKind.ItemRequest
        && MemberTable.isActive(_identities, packet.Header.Source, state.Members);

    private void Add(string step, params SharedItem<NodeIdentity>[] items) =>
        _trace.Add(
            "member",
            step,
            new
            {
                member = _number,
                values = items.Where(item => !item.IsNotice).Select(_values.Of),
                notices = items.Where(item => item.IsNotice).Select(_values.Of),
            }
        );
}
