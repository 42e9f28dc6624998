using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// An example of a whole feature. Each instance tells the others once a second how busy it is. The application can wait until it knows the load
/// of all, and the total is a metric and a page of the dashboard.
/// </summary>
internal sealed class LoadBoard : Extension
{
    private const int MaxLoad = 100;
    private const byte Version = 1;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Func<byte> _ownLoad;
    private readonly PeerTable<Instance> _others = new(_ => new());
    private readonly Instruments _instruments;
    private readonly MemberTags _tags;
    private long _publishAt;

    private LoadBoard(IExtensionEffects effects, Func<byte> ownLoad)
        : base(effects)
    {
        _ownLoad = ownLoad;
        Start = new StartupWait(effects, longest: TimeSpan.FromSeconds(5));
        _tags = Member.Meter.Tags();
        _instruments = Member.Meter.GetOrAdd(meter => new Instruments(meter));
        _instruments.Boards.Add(_tags, this);
    }

    /// <summary>The wait that ends when this instance has heard from all others. Any thread may use it.</summary>
    public StartupWait Start { get; }

    /// <summary>The sum of the loads of the other instances. Any thread may read it.</summary>
    public int Total { get; private set; }

    /// <summary>Adds the logic to a member, in a host or in the virtual cluster.</summary>
    public static ExtensionDriver<LoadBoard> Attach(IMemberContext member, Func<byte> ownLoad) =>
        member.Attach(effects => new LoadBoard(effects, ownLoad), new TopicUse("swim:load"));

    /// <summary>Adds the logic and the page. An application's builder calls this from <c>AddExtension</c>.</summary>
    public static ExtensionDriver<LoadBoard> AttachWithPage(IMemberContext member, Func<byte> ownLoad)
    {
        var driver = Attach(member, ownLoad);
        driver.When(member.Started, _ =>
            member.Cluster?.GetPages().GetOrAdd("load", () => new LoadPage(ownLoad))
        );
        return driver;
    }

    /// <summary>Returns the load of an instance, or null if it is unknown. The caller must hold the driver's lock, which <c>driver.Enter()</c> takes.</summary>
    public byte? LoadOf(NodeIdentity instance) => _others.Find(instance)?.Load;

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => Update();

    public override void Received(SwimMessage message)
    {
        if (!message.IsMark && _others.Find(message.Sender) is { } sender)
        {
            sender.Load = Read(message.Payload.Span) ?? sender.Load;
        }

        Update();
    }

    public override void Tick()
    {
        if (Now.Ticks >= _publishAt)
        {
            _publishAt = Now.Ticks + Period.Ticks;

            if (Start.KnowsPeers)
            {
                Effects.Publish(Write(_ownLoad()));
            }
        }

        Update();
    }

    public override void Stop()
    {
        Start.End();
        _instruments.Boards.Remove(_tags);
    }

    private static byte[] Write(byte load)
    {
        var writer = new FieldWriter(capacity: 2);
        writer.WriteNumber(Version);
        writer.WriteNumber(load);
        return writer.ToArray();
    }

    /// <summary>Returns null for a frame that is malformed or from a later release.</summary>
    private static byte? Read(ReadOnlySpan<byte> frame)
    {
        var reader = new FieldReader(frame);
        reader.Require(reader.ReadNumber<byte>() == Version);
        var load = reader.ReadNumber<byte>(most: MaxLoad);
        return reader.HasFailed ? null : load;
    }

    private void Update()
    {
        _others.Update(Topic.Receivers);
        Total = _others.All.Sum(other => other.Load ?? 0);
        Start.Advance(isSynchronized: Start.KnowsPeers && _others.All.All(other => other.Load is not null));
        Effects.WakeAt(_publishAt);
    }

    private sealed class Instance
    {
        public byte? Load { get; set; }
    }

    /// <summary>All members of a process share the instruments, and each has its own measurement.</summary>
    private sealed class Instruments
    {
        public Instruments(Meter meter) =>
            meter.CreateObservableGauge("swim.load.others", Boards.Measure(board => board.Total));

        public ObservedSet<LoadBoard> Boards { get; } = new();
    }

    /// <summary>Each member gives a report, and the member that serves the page makes a table of them.</summary>
    private sealed class LoadPage(Func<byte> ownLoad) : IDashboardPage
    {
        public string Name => "load";

        public JsonNode? Report() => ownLoad();

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
        {
            var table = new TableLayout<PageReport>()
                .Member("member", "Member", report => report.Member)
                .Number("load", "Load", report => JsonValue.Create(report.Content))
                .ToTable("load", "Load", request.Reports);
            return new(new PageContent("Load", [table]));
        }
    }
}
