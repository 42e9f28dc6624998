using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.Simulated;

/// <summary>One process with a hub, on the backplane and the driver that ship.</summary>
internal sealed class VirtualHub
{
    public const int NotSent = 201;
    public const int Missed = 202;
    public const int NotJoined = 203;

    /// <summary>Starts a new process on the machine.</summary>
    public VirtualHub(VirtualMachine machine) => machine.StartWith(Attach);

    /// <summary>Adds the hub to a process that is starting.</summary>
    public VirtualHub(VirtualProcess process) => Attach(process);

    public static IHubProtocol[] BothProtocols { get; } = [new PlainProtocol("a"), new PlainProtocol("b")];

    public VirtualMachine Machine => Process.Machine;
    public VirtualProcess Process { get; private set; } = null!;
    public HubBackplane Backplane { get; private set; } = null!;
    public SwimHubLifetimeManager<Hub> Manager { get; private set; } = null!;
    public NodeIdentity Identity => Process.Parts.Member.Identity;
    public HubPeer[] Peers => Backplane.Driver.Shared.Peers.All;
    public bool IsAvailable => Process.IsAvailable;

    public bool Knows(VirtualHub other) => Array.Exists(Peers, peer => peer.Identity == other.Identity);

    public override string ToString() => $"{Process}";

    private void Attach(VirtualProcess process)
    {
        Process = process;
        Backplane = new(process.Context, "signalr.day", process.Log, new());
        Manager = new(
            Backplane,
            new Protocols(),
            Options.Create(new HubOptions()),
            Options.Create(new HubOptions<Hub>())
        );
    }

    private sealed class Protocols : IHubProtocolResolver
    {
        public IReadOnlyList<IHubProtocol> AllProtocols => BothProtocols;

        public IHubProtocol? GetProtocol(string protocolName, IReadOnlyList<string>? supportedProtocols) =>
            throw new NotSupportedException();
    }

    /// <summary>A message is only the name of its method, and a completion is empty.</summary>
    private sealed class PlainProtocol(string name) : IHubProtocol
    {
        public string Name => name;
        public int Version => 1;
        public TransferFormat TransferFormat => TransferFormat.Text;

        public ReadOnlyMemory<byte> GetMessageBytes(HubMessage message) =>
            Encoding.UTF8.GetBytes((message as InvocationMessage)?.Target ?? "");

        public bool IsVersionSupported(int version) => true;

        public void WriteMessage(HubMessage message, IBufferWriter<byte> output) =>
            output.Write(GetMessageBytes(message).Span);

        public bool TryParseMessage(
            ref ReadOnlySequence<byte> input,
            IInvocationBinder binder,
            [NotNullWhen(true)] out HubMessage? message
        ) => throw new NotSupportedException();
    }
}

/// <summary>A client that takes each message at once.</summary>
internal sealed class VirtualClient : HubConnectionContext
{
    public VirtualClient(VirtualHub hub, string id, string user = "", int protocol = 0)
        : base(
            new DefaultConnectionContext(id),
            new HubConnectionContextOptions(),
            NullLoggerFactory.Instance
        )
    {
        Hub = hub;
        UserIdentifier = user;
        Protocol = VirtualHub.BothProtocols[protocol];
    }

    public VirtualHub Hub { get; }
    public List<string> Texts { get; } = [];

    /// <summary>Sees each message. It must not throw, because the backplane would take that for a broken connection.</summary>
    public Action<string>? Received { get; set; }

    public bool IsIn(string group) =>
        Features.Get<LocalConnection>()!.Audiences.Contains(new(AudienceKind.Group, group));

    public override ValueTask WriteAsync(
        SerializedHubMessage message,
        CancellationToken cancellationToken = default
    )
    {
        Texts.Add(Encoding.UTF8.GetString(message.GetSerializedMessage(Protocol).Span));
        Received?.Invoke(Texts[^1]);
        return default;
    }

    public override string ToString() => $"{ConnectionId} at {Hub}";
}
