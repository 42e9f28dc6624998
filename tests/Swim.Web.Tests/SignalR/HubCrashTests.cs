using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>An instance in a process of its own is killed or paused, or exits without stopping its host.</summary>
[Trait("Tier", "Long")]
public sealed class HubCrashTests : HubFarm
{
    private const string SeedVariable = "SWIM_TEST_HUB_SEED";
    private const string UrlPrefix = "listening at ";

    [Fact]
    public async Task A_crash_ends_the_waits_for_a_result_and_for_an_acknowledgement_and_is_reported()
    {
        var survivor = await StartAsync();
        var ownClient = await ConnectAsync(survivor);
        using var victim = StartVictim(SeedOf(survivor));

        try
        {
            var url = await ReadUrlAsync(victim);
            var client = Own(await HubClient.ConnectAsync(url));
            var asked = client.NeverAnswer();
            var asking = survivor.Clients.Client(client.Id).InvokeAsync<string>("Ask", "?", Deadline.Token);
            await asked.Within("the client is asked");
            using var http = new HttpClient();
            await http.GetStringAsync($"{url}/pause", Deadline.Token);
            var joining = survivor.Groups.AddToGroupAsync(client.Id, "red", Deadline.Token);

            victim.Kill();

            await Assert.ThrowsAsync<IOException>(() => asking.Within("asking ends"));
            await Assert.ThrowsAsync<IOException>(() => joining.Within("joining ends"));
        }
        finally
        {
            victim.Kill();
        }

        await survivor.Clients.All.SendAsync("Text", "after the crash", Deadline.Token);
        await ownClient.ExpectAsync("after the crash");
        await Deadline.UntilAsync(
            () => survivor.Warnings.Any(entry => entry.Id.Id == 202),
            () => "the crash is logged"
        );
        Assert.Equal(1, survivor.Count("losses/vanished"));
    }

    [Fact]
    public async Task An_instance_that_returns_after_it_was_declared_down_gets_all_messages_in_order()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no signal that pauses a process.");
        var survivor = await StartAsync();
        var messenger = survivor.Services.GetRequiredService<ISwimMessenger>();
        var tap = Own(new ReaderTap(survivor));
        using var victim = StartVictim(SeedOf(survivor));

        try
        {
            var client = Own(await HubClient.ConnectAsync(await ReadUrlAsync(victim)));
            await survivor.WaitForTablesAsync(1);
            await SignalAsync(victim, "STOP");
            await survivor.Clients.All.SendAsync("Text", "silent", Deadline.Token);
            await tap.PauseAsync();
            await Deadline.UntilAsync(
                () => messenger.GetReceivers("signalr.chat").Count == 1,
                () => "it is down"
            );
            await survivor.Clients.All.SendAsync("Text", "down", Deadline.Token);
            await tap.ResumeAsync();
            await Deadline.UntilAsync(() => survivor.Count("losses/vanished") == 1, () => "the mark is read");
            await survivor.Clients.Client(client.Id).SendAsync("Text", "still down", Deadline.Token);

            await SignalAsync(victim, "CONT");

            await client.ExpectAsync("silent", "down", "still down");
            await survivor.WaitForTablesAsync(1);
            await survivor.Clients.All.SendAsync("Text", "back", Deadline.Token);
            await client.ExpectAsync("back");
            Assert.Equal(0, survivor.Count("losses/not_sent"));
        }
        finally
        {
            victim.Kill();
        }
    }

    [Fact]
    public async Task A_tool_that_sends_and_exits_without_stopping_its_host_reaches_the_clients()
    {
        var server = await StartAsync();
        var client = await ConnectAsync(server);
        using var tool = StartVictim(SeedOf(server), nameof(Tool));

        try
        {
            await client.ExpectAsync("from the tool");
            await tool.WaitForExitAsync(Deadline.Token);
        }
        finally
        {
            tool.Kill();
        }
    }

    /// <summary>This is no test, but the program of a tool. It sends before its host starts, so its send does not wait for the join.</summary>
    [Fact(Explicit = true)]
    public async Task Tool()
    {
        var seed = Environment.GetEnvironmentVariable(SeedVariable);
        Assert.SkipWhen(seed is null, "Only the test of an exit runs this.");
        var tool = Own(new HubServer(OnSwim(seed)));
        await tool.Clients.All.SendAsync("Text", "from the tool", Deadline.Token);
        await tool.StartAsync();
        Environment.Exit(0);
    }

    /// <summary>This is no test, but the program of the process that is killed. It also ends when its input closes.</summary>
    [Fact(Explicit = true)]
    public async Task Victim()
    {
        var seed = Environment.GetEnvironmentVariable(SeedVariable);
        Assert.SkipWhen(seed is null, "Only the test of a crash runs this.");
        var server = Own(new HubServer(OnSwim(seed)));
        server.App.MapGet("/pause", Own(new ReaderTap(server)).PauseAsync);
        await server.StartAsync();
        Console.WriteLine($"{UrlPrefix}{server.Url}");
        await Console.In.ReadToEndAsync(Deadline.Token);
    }

    private static async Task SignalAsync(Process process, string signal)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{signal} {process.Id}"]);
        await kill.WaitForExitAsync(Deadline.Token);
    }

    private static Process StartVictim(string seed, string program = nameof(Victim))
    {
        var type = typeof(HubCrashTests);
        string[] arguments =
        [
            type.Assembly.Location,
            // A colour code would stand before the line with the URL.
            "-noColor",
            "-explicit",
            "only",
            "-method",
            $"{type.FullName}.{program}",
        ];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment[SeedVariable] = seed;
        return Process.Start(start)!;
    }

    private static async Task<string> ReadUrlAsync(Process process)
    {
        while (await process.StandardOutput.ReadLineAsync(Deadline.Token) is { } line)
        {
            if (line.StartsWith(UrlPrefix, StringComparison.Ordinal))
            {
                return line[UrlPrefix.Length..];
            }
        }

        throw new InvalidOperationException("The instance ended before it listened.");
    }
}
