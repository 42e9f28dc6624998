using System.Net;
using System.Text;

namespace Swim.Released.Mixed;

/// <summary>
/// A member without sockets and clocks, for tests that load this program twice: with the libraries of the release, and with those
/// of today. So its surface has only types of .NET, which both have in common.
/// </summary>
public sealed class VirtualMember
{
    private readonly SwimInstance<NodeIdentity> _instance;
    private readonly Runtime _runtime;

    /// <param name="endPoint">The address of the member.</param>
    /// <param name="generation">Of two lives of a member at one address the later has the higher one.</param>
    /// <param name="randomSeed">The seed of its draws.</param>
    /// <param name="send">
    /// Sends a packet to an address, over a stream if the third argument says so. False if no stream leads there.
    /// </param>
    /// <param name="schedule">Does something once, after a time.</param>
    /// <param name="told">Is given the name of each event that the member is told of.</param>
    /// <param name="down">Is given each identity that goes Down here.</param>
    public VirtualMember(
        IPEndPoint endPoint,
        ulong generation,
        ulong randomSeed,
        Func<IPEndPoint, byte[], bool, bool> send,
        Action<TimeSpan, Action> schedule,
        Action<string> told,
        Action<string> down
    )
    {
        var identity = new NodeIdentity(endPoint, generation);
        _instance = new SwimInstance<NodeIdentity>(
            identity,
            SwimConfig.Lan(),
            NodeIdentityCodec.Instance,
            randomSeed
        );
        _runtime = new Runtime(send, (timer, after) => schedule(after, () => Fire(timer)), told, down);
    }

    /// <summary>The address and the generation. It changes if the member has to renew it.</summary>
    public string Identity() => _instance.Identity.ToString();

    /// <summary>Takes a datagram. Returns why it is refused, or "None".</summary>
    public string Receive(byte[] data) => _instance.HandleData(data, _runtime).ToString();

    /// <summary>Takes a packet that came over a stream. Returns why it is refused, or "None".</summary>
    public string ReceiveOverStream(byte[] data) => _instance.HandleStreamData(data, _runtime).ToString();

    /// <summary>Asks the member at an address to let this one in.</summary>
    public void Announce(IPEndPoint to) => _instance.Announce(NodeIdentity.Unknown(to), _runtime);

    public void Leave() => _instance.LeaveCluster(_runtime);

    public void Publish(string name) => _instance.PublishEvent(name, default, _runtime);

    public void SetState(string key, string value) =>
        _instance.SetState(key, Encoding.UTF8.GetBytes(value), _runtime);

    public void SetMetadata(string content) =>
        _instance.SetMetadata(Encoding.UTF8.GetBytes(content), _runtime);

    /// <summary>The identities of all others that it knows, each with its status.</summary>
    public Dictionary<string, string> Others() =>
        _instance.Snapshot.MembershipState.ToDictionary(
            member => member.Identity.ToString(),
            member => member.Status.ToString()
        );

    /// <summary>The states by their keys, and what each active member says of itself by its identity.</summary>
    public Dictionary<string, string> Shared()
    {
        var snapshot = _instance.Snapshot;
        var shared = snapshot.States.ToDictionary(state => state.Key, state => Text(state.Content));

        foreach (var identity in snapshot.Members.Select(member => member.Identity).Append(snapshot.Identity))
        {
            if (snapshot.TryGetMetadata(identity, out var content))
            {
                shared.Add(identity.ToString(), Text(content));
            }
        }

        return shared;
    }

    private void Fire(SwimTimer<NodeIdentity> timer) => _instance.HandleTimer(timer, _runtime);

    private static string Text(ReadOnlyMemory<byte> content) => Encoding.UTF8.GetString(content.Span);

    private sealed class Runtime(
        Func<IPEndPoint, byte[], bool, bool> send,
        Action<SwimTimer<NodeIdentity>, TimeSpan> schedule,
        Action<string> told,
        Action<string> down
    ) : ISwimRuntime<NodeIdentity>
    {
        public void Notify(in SwimEvent<NodeIdentity> occurred)
        {
            if (occurred.Kind == SwimEventKind.MemberDown)
            {
                down(occurred.Identity.ToString());
            }
        }

        public void SendTo(NodeIdentity destination, ReadOnlySpan<byte> data) =>
            send(destination.EndPoint, data.ToArray(), false);

        public bool TrySendOverStream(NodeIdentity destination, ReadOnlySpan<byte> data, bool isAnswer) =>
            send(destination.EndPoint, data.ToArray(), true);

        public void Schedule(SwimTimer<NodeIdentity> timer, TimeSpan after) => schedule(timer, after);

        public void Deliver(SharedItem<NodeIdentity> item)
        {
            if (item.Kind == SharedItemKind.Event)
            {
                told(item.Key);
            }
        }
    }
}
