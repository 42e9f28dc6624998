namespace Swim.Host.Tests.Support;

internal static class CutStreams
{
    /// <summary>Blocks or unblocks only the TCP of a member.</summary>
    public static void CutOff(this StreamTransport streams, bool isCutOff)
    {
        streams.Network ??= new TestNetwork(new IPEndPoint(IPAddress.Loopback, 0), new TestTraffic());
        streams.Network.IsCutOff = isCutOff;
        streams.CloseCutConnections();
    }
}
