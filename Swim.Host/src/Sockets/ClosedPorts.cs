using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// Asks machines whether a UDP port is closed. A machine answers a datagram for a closed port with an ICMP error, which the system
/// reports only to a connected socket. So each check has a socket of its own, and sends an empty datagram.
/// </summary>
internal static class ClosedPorts
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <summary>True if the machine of each endpoint says that the port is closed; false if any is silent.</summary>
    /// <exception cref="UnauthorizedAccessException">A firewall of this machine forbids the check.</exception>
    public static async Task<bool> AreAllClosedAsync(CheckPortsClosed check, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(AnswerTimeout);
        var checks = check.EndPoints.Select(endPoint => IsClosedAsync(endPoint, check.Source, timeout.Token));
        var results = await Task.WhenAll(checks).ConfigureAwait(false);
        return !results.Contains(false);
    }

    private static async Task<bool> IsClosedAsync(
        IPEndPoint endPoint,
        IPAddress? source,
        CancellationToken timeout
    )
    {
        try
        {
            using var socket = new Socket(endPoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);

            if (source?.AddressFamily == endPoint.AddressFamily)
            {
                socket.Bind(new IPEndPoint(source, 0));
            }

            socket.Connect(endPoint);
            await socket.SendAsync(ReadOnlyMemory<byte>.Empty, timeout).ConfigureAwait(false);
            await socket.ReceiveAsync(new byte[1], timeout).ConfigureAwait(false);
            return false;
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AccessDenied)
        {
            throw new UnauthorizedAccessException(exception.Message, exception);
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode switch
            {
                // Windows reports the ICMP error as a reset.
                SocketError.ConnectionRefused or SocketError.ConnectionReset => true,

                // The name localhost also stands for ::1 on a machine that has IPv6 turned off.
                SocketError.AddressFamilyNotSupported
                or SocketError.AddressNotAvailable
                or SocketError.NetworkUnreachable => IPAddress.IsLoopback(endPoint.Address),
                _ => false,
            };
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
