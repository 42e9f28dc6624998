using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// The network of one member as a test has arranged it. The member's transports ask it what they may reach, and report what they send and
/// receive. Other members have none. Any thread may use it.
/// </summary>
/// <param name="own">The endpoint at which the member listens.</param>
/// <param name="traffic">The account of all members of its test cluster.</param>
/// <param name="isSeparatedFrom">Tells which members are on another side of a split; null outside of a test cluster.</param>
internal sealed class TestNetwork(
    IPEndPoint own,
    TestTraffic traffic,
    Predicate<IPEndPoint>? isSeparatedFrom = null
)
{
    private readonly TestTraffic.Host _host = traffic.Add(own);
    private volatile bool _isCutOff;

    /// <summary>While true the member reaches no other, and drops what arrives, as on a network that is down.</summary>
    public bool IsCutOff
    {
        get => _isCutOff;
        set => _isCutOff = value;
    }

    public TestTraffic Traffic => traffic;

    public bool Reaches(IPEndPoint other) => !_isCutOff && isSeparatedFrom?.Invoke(other) != true;

    /// <summary>What a check of these ports would show; null if only the system can tell.</summary>
    public bool? ArePortsClosed(IReadOnlyList<IPEndPoint> ports) =>
        !ports.All(Reaches) ? false
        : ports.All(traffic.HasEnded) ? true
        : null;

    /// <summary>Comes just before a socket connects. It refuses in place of the system, because Windows takes two seconds for that.</summary>
    /// <exception cref="SocketException">The other member cannot be reached, or has ended.</exception>
    public void Dial(Socket socket, IPEndPoint other)
    {
        if (!Reaches(other))
        {
            throw new SocketException((int)SocketError.NetworkDown);
        }

        if (!traffic.TryDial(_host, socket, other))
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }
    }

    public void Accepted(Socket socket, IPEndPoint from) => traffic.Accepted(_host, socket, from);

    /// <summary>Notes that the member closes its ports.</summary>
    public void End() => traffic.End(_host);
}
