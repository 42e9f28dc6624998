using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// The network of one member as a test has arranged it. The member's transports ask this class what they may reach, and report what they send and receive.
/// Members outside of tests have no such object. Any thread may use it.
/// </summary>
/// <param name="own">The endpoint at which the member listens.</param>
/// <param name="traffic">Counts the traffic of all members of the test cluster.</param>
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

    /// <summary>What a check of this UDP port would show; null if only the system can tell.</summary>
    public bool? IsPortClosed(IPEndPoint port) =>
        !Reaches(port) ? false
        : traffic.HasEnded(port) ? true
        : null;

    /// <summary>What a check of this TCP port would show; null if only the system can tell.</summary>
    public DialEnd? EndOfDial(IPEndPoint port) =>
        !Reaches(port) ? DialEnd.Failed
        : traffic.HasEnded(port) ? DialEnd.Refused
        : null;

    /// <summary>Is called just before a socket connects. It throws in place of the system's refusal, because Windows takes two seconds to refuse.</summary>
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
