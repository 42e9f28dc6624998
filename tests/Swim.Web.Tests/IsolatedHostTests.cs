using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Web.Tests;

/// <summary>What <c>IsolateSwim</c> does to the parts of a web application.</summary>
public sealed class IsolatedHostTests
{
    [Fact]
    public async Task Test_hosts_share_a_key_ring_and_leave_its_folder_alone()
    {
        using var folder = new Folder();
        var cluster = new SwimTestCluster();
        using var first = await StartAsync();
        using var second = await StartAsync();
        await cluster.WaitUntilFormedAsync(Deadline.Token).Within("they form a cluster");

        Assert.Equal("a login", Protector(second).Unprotect(Protector(first).Protect("a login")));
        await Task.WhenAll(first.StopAsync(Deadline.Token), second.StopAsync(Deadline.Token));
        Assert.Empty(folder.Files);

        static IDataProtector Protector(IHost host) => host.Services.GetDataProtector("test");

        async Task<IHost> StartAsync()
        {
            var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
            builder.Services.IsolateSwim(cluster).AddSwim();
            builder.Services.AddDataProtection().PersistKeysToSwim(new DirectoryInfo(folder["."]));
            var host = builder.Build();
            await host.StartAsync(Deadline.Token).Within("the host starts");
            return host;
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_hub_call_behind_a_split_is_named_in_a_warning_and_ends_when_the_clock_runs()
    {
        var (clock, minute) = (new FakeTimeProvider(), TimeSpan.FromMinutes(1));
        var cluster = new SwimTestCluster { AdvanceClock = clock.Advance };
        await using var first = await StartAsync();
        await using var second = await StartAsync();
        await using var client = new HubConnectionBuilder().WithUrl($"{first.Url}/rooms").Build();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(10), Deadline.Token);
        await client.StartAsync(Deadline.Token);
        await client.InvokeAsync(nameof(Rooms.Join), "before", Deadline.Token);

        cluster.Split([second.Services]);
        cluster.Members.Waits.TimeLimit = TimeSpan.FromMilliseconds(30);
        var joining = client.InvokeAsync(nameof(Rooms.Join), "after", Deadline.Token);

        await Deadline.UntilAsync(
            () => first.Log.GetSnapshot().Any(entry => entry.Message.Contains("and a hub's wait")),
            () => "the log names the wait"
        );
        await cluster.AdvanceUntilAsync(joining, minute, Deadline.Token);
        await cluster.CrashAsync(first.Services, Deadline.Token);
        await cluster.CrashAsync(second.Services, Deadline.Token);

        Task<TestWebHost> StartAsync()
        {
            var host = new TestWebHost();
            host.Builder.Services.AddSingleton<TimeProvider>(clock).IsolateSwim(cluster).AddSwim();
            host.Builder.Services.AddSignalR().AddSwim();
            host.App.MapHub<Rooms>("/rooms");
            return host.StartedAsync();
        }
    }

    private sealed class Rooms : Hub
    {
        public Task Join(string room) => Groups.AddToGroupAsync(Context.ConnectionId, room);
    }
}
