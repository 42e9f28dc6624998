using System.Net;
using Swim;

namespace CustomTransport;

/// <summary>Checks this program's identity, codec and handler. In a test project, assert that the result is empty.</summary>
internal static class PropertyTest
{
    public static IReadOnlyList<string> FindFaults() =>
        SwimTraceCheck.FindFaults(
            (address, generation, randomSeed) =>
                UdpMember.CreateInstance(
                    new Peer(
                        IPEndPoint.Parse($"10.0.0.{address}:7946"),
                        generation,
                        $"zone {generation % 3}"
                    ),
                    randomSeed,
                    new Settings()
                ),
            seeds: Enumerable.Range(1, 20),
            createBroadcast: number => Settings.Encode(new Setting($"name {number % 3}", number, "value"))
        );
}
