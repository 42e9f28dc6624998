using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Swim.Scenarios.Platforms;

/// <summary>
/// Uses most features of a cluster once. The steps use whatever differs between platforms: UDP, TCP, name
/// resolution, cryptography, the replacement of files, and the end of a process. Each builds on those before.
/// </summary>
internal sealed class SmokeTest(Cluster cluster)
{
    // These sizes in bytes are all larger than a datagram, so the data travels over TCP.
    private const int TagSize = 20_000;
    private const int StateSize = 30_000;
    private const int LargeEventSize = 60_000;

    private const int SmallEventSize = 5;

    private IPEndPoint? _crashedAddress;

    private MemberProcess First => cluster[0];

    private MemberProcess Second => cluster[1];

    private MemberProcess Third => cluster[2];

    /// <summary>Prints a line for each step, and returns false at the first one that fails.</summary>
    public async Task<bool> RunAsync()
    {
        (string Name, Func<Task> RunAsync)[] steps =
        [
            ("members join by address and by host name", JoinAsync),
            ("large tags reach all members", ShareTagsAsync),
            ("small and large events reach all members", PublishEventsAsync),
            ("state reaches all members", ShareStateAsync),
            ("all members answer a query", QueryAsync),
            ("a removal reaches all caches", RemoveFromCacheAsync),
            ("the job runs at the oldest member only", RunJobAsync),
            ("a rotation replaces the keys files", RotateKeysAsync),
            ("empty and oversized datagrams do no harm", SendBadDatagramsAsync),
            ("a crash is explained, and the job moves", CrashAsync),
            ("a member restarts on its port and joins by its members file", RestartAsync),
            ("a member leaves", LeaveAsync),
            ("the services stop", StopAsync),
        ];

        foreach (var step in steps)
        {
            var clock = Stopwatch.StartNew();

            try
            {
                await step.RunAsync();
                Console.WriteLine($"ok    {step.Name} ({clock.Elapsed.TotalSeconds:0.0} s)");
            }
            catch (Exception error)
            {
                Console.WriteLine($"FAIL  {step.Name}: {error.Message}");
                return false;
            }
        }

        return true;
    }

    private async Task JoinAsync()
    {
        cluster.Start(0, "--Swim:Bind=127.0.0.1:0");
        var seed = await AddressOfAsync(First);
        cluster.Start(1, "--Swim:Bind=127.0.0.1:0", $"--Swim:Seeds={seed}");
        cluster.Start(2, "--Swim:Bind=127.0.0.1:0", $"--Swim:Seeds=localhost:{seed.Port}");

        foreach (var member in cluster.Members)
        {
            Console.WriteLine($"      {member.Name}: {await member.AskAsync("platform")}");
        }

        await WaitForAllAsync("others", Cluster.Size - 1);
    }

    private async Task ShareTagsAsync()
    {
        await AskAllAsync($"set-tag {TagSize}");
        await WaitForAllAsync("tag-bytes", (Cluster.Size - 1) * TagSize);
    }

    private async Task PublishEventsAsync()
    {
        await AskAllAsync($"publish {SmallEventSize}");
        await AskAllAsync($"publish {LargeEventSize}");
        await WaitForAllAsync("event-bytes", Cluster.Size * (SmallEventSize + LargeEventSize));
    }

    private async Task ShareStateAsync()
    {
        await Second.AskAsync($"set-state {StateSize}");
        await WaitForAllAsync("state-bytes", StateSize);
    }

    private Task QueryAsync() => WaitForAllAsync("query", Cluster.Size);

    // A member also clears its whole cache some time after a join, which would look like the removal. So an
    // attempt counts only if a second key, which is not removed, has kept its value.
    private Task RemoveFromCacheAsync() =>
        Wait.UntilAsync(
            () => "the caches also lose a key that was not removed",
            async () =>
            {
                var removed = Guid.NewGuid();
                var kept = Guid.NewGuid();
                await AskAllAsync($"get-or-create {kept} old");
                await AskAllAsync($"get-or-create {removed} old");
                await Third.AskAsync($"remove {removed}");
                await WaitForAllAsync($"get-or-create {removed} new", "new");
                var values = await AskAllAsync($"get-or-create {kept} new");
                return values.All(value => value == "old");
            }
        );

    private async Task RunJobAsync()
    {
        await WaitForSoleRunnerAsync(cluster.Members, mayRun: member => member == First);
        await WaitForAllFilesAsync("last-run", text => text.Length > 0);
    }

    private async Task RotateKeysAsync()
    {
        var id = await Second.AskAsync("rotate");
        await WaitForAllFilesAsync("keys", text => text.Contains(id) && !text.Contains(cluster.FirstKey));
    }

    // Windows reports a datagram that exceeds the buffer as an error, where other systems truncate it.
    private async Task SendBadDatagramsAsync()
    {
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));

        foreach (var member in cluster.Members)
        {
            var address = await AddressOfAsync(member);
            await client.SendAsync(Array.Empty<byte>(), address);
            await client.SendAsync(new byte[9_000], address);
        }

        await QueryAsync();
    }

    private async Task CrashAsync()
    {
        await WaitForAllFilesAsync("members", text => text.Contains("127.0.0.1:"));
        _crashedAddress = await AddressOfAsync(First);
        await First.KillAsync(withChildren: false);
        await Second.WaitForAnswerAsync("others", "1");
        await Third.WaitForAnswerAsync("others", "1");
        await Second.WaitForAnswerAsync($"why {_crashedAddress}", "Crashed");

        // The second and the third member started together, so either may be the older one.
        await WaitForSoleRunnerAsync([Second, Third], mayRun: _ => true);
    }

    private async Task RestartAsync()
    {
        cluster.Start(0, $"--Swim:Bind={_crashedAddress}");
        await WaitForAllAsync("others", Cluster.Size - 1);
        await First.WaitForAnswerAsync("state-bytes", $"{StateSize}");
    }

    private async Task LeaveAsync()
    {
        var address = await AddressOfAsync(Third);
        await Third.AskAsync("leave");
        await First.WaitForAnswerAsync($"why {address}", "Left");
        await Second.WaitForAnswerAsync($"why {address}", "Left");
    }

    private async Task StopAsync()
    {
        var address = await AddressOfAsync(Second);
        await Second.StopAsync();
        await First.WaitForAnswerAsync($"why {address}", "Left");
        await First.StopAsync();
        await Third.StopAsync();
    }

    /// <summary>Waits until one of the members runs the job three times while the others do not run it.</summary>
    private static async Task WaitForSoleRunnerAsync(
        IReadOnlyList<MemberProcess> members,
        Func<MemberProcess, bool> mayRun
    )
    {
        var before = await CountRunsAsync();

        await Wait.UntilAsync(
            () => "the job does not run, runs at the wrong member, or runs at several",
            async () =>
            {
                var now = await CountRunsAsync();
                var runners = members.Where(member => now[member] > before[member]).ToList();

                if (runners is [var runner] && mayRun(runner))
                {
                    return now[runner] - before[runner] >= 3;
                }

                before = now;
                return false;
            }
        );

        async Task<Dictionary<MemberProcess, int>> CountRunsAsync()
        {
            var runs = new Dictionary<MemberProcess, int>();

            foreach (var member in members)
            {
                runs[member] = int.Parse(await member.AskAsync("job-runs"), CultureInfo.InvariantCulture);
            }

            return runs;
        }
    }

    private static async Task<IPEndPoint> AddressOfAsync(MemberProcess member) =>
        IPEndPoint.Parse(await member.AskAsync("address"));

    private Task<string[]> AskAllAsync(string command) =>
        Task.WhenAll(cluster.Members.Select(member => member.AskAsync(command)));

    private Task WaitForAllAsync(string command, object expected) =>
        Task.WhenAll(cluster.Members.Select(member => member.WaitForAnswerAsync(command, $"{expected}")));

    private Task WaitForAllFilesAsync(string file, Func<string, bool> isExpected) =>
        Task.WhenAll(cluster.Members.Select(member => member.WaitForFileAsync(file, isExpected)));
}
