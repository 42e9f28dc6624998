using System.Net;
using System.Net.Sockets;

namespace Swim.TestKit;

/// <summary>Skips an xUnit test, with the reason, on a machine that lacks what the test needs.</summary>
public static class Needs
{
    /// <param name="what">What only Linux has, such as "a full backlog that drops connections".</param>
    public static void Linux(string what) =>
        Assert.SkipUnless(OperatingSystem.IsLinux(), $"The test needs Linux for {what}.");

    /// <param name="what">What Windows lacks, such as "signals".</param>
    public static void Unix(string what) =>
        Assert.SkipWhen(OperatingSystem.IsWindows(), $"The test needs Linux or macOS for {what}.");

    /// <summary>The loopback interface of macOS has no 127.0.0.2, and that of many containers has no ::1.</summary>
    public static void Addresses(params IEnumerable<string> addresses)
    {
        foreach (var address in addresses)
        {
            Assert.SkipUnless(
                HasAddress(address),
                $"The test needs the address {address}, which this machine lacks."
            );
        }
    }

    /// <summary>The test starts a <see cref="RedisServer"/>.</summary>
    public static void Redis() => Assert.SkipUnless(RedisServer.IsInstalled, RedisServer.Missing);

    /// <summary>The test starts a <see cref="PostgresServer"/>.</summary>
    public static void Postgres() => Assert.SkipUnless(PostgresServer.IsInstalled, PostgresServer.Missing);

    /// <summary>The test starts a <see cref="MariaDbServer"/>.</summary>
    public static void MariaDb() => Assert.SkipUnless(MariaDbServer.IsInstalled, MariaDbServer.Missing);

    /// <summary>Returns the time zone with an IANA id.</summary>
    public static TimeZoneInfo TimeZone(string id)
    {
        Assert.SkipUnless(
            TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone),
            $"The test needs the time zone {id}, which comes with tzdata, or on Windows with ICU."
        );
        return zone!;
    }

    /// <summary>Whether a socket of this machine can bind an address.</summary>
    public static bool HasAddress(string address)
    {
        var endPoint = new IPEndPoint(IPAddress.Parse(address), 0);

        try
        {
            using var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(endPoint);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
