using System.Net;
using Swim.Host;

namespace Swim.Scenarios.Crashes;

/// <summary>A process with a member and no feature. It prints its view after each change, and starves its thread pool for ten seconds after each line of its input.</summary>
internal static class PlainMember
{
    public const string Command = "plain-member";

    /// <param name="settings">Its address, and whether it has fast crash detection.</param>
    public static async Task RunAsync(string[] settings)
    {
        await using var node = SwimNode.Start(
            new()
            {
                BindEndPoint = IPEndPoint.Parse($"{settings[0]}:7946"),
                Seeds = [SeedAddress.Parse($"{Network.AddressOf(0)}:7946")],
                AcknowledgedChecks = ["no-key"],
                FastCrashDetection = bool.Parse(settings[1]),
            }
        );
        new Thread(StarveOnRequest) { IsBackground = true }.Start();

        await foreach (var change in node.WatchAsync())
        {
            var down = change.Event is { Kind: SwimEventKind.MemberDown } one ? $"{one.Cause}" : "";
            Console.WriteLine($"{change.Snapshot.Members.Count} {down}");
        }
    }

    private static void StarveOnRequest()
    {
        while (Console.ReadLine() is not null)
        {
            var release = DateTime.UtcNow.AddSeconds(10);

            for (var blocked = 0; blocked < 200; blocked++)
            {
                ThreadPool.QueueUserWorkItem(_ =>
                    Thread.Sleep(Math.Max(0, (int)(release - DateTime.UtcNow).TotalMilliseconds))
                );
            }
        }
    }
}
