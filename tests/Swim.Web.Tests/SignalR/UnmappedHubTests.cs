using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;

namespace Swim.Web.Tests.SignalR;

[Trait("Tier", "Slow")]
public sealed class UnmappedHubTests : HubFarm
{
    [Fact]
    public async Task A_worker_with_its_own_copy_of_a_hub_gets_one_warning_until_an_instance_maps_that()
    {
        var web = await StartAsync();
        var worker = Own(
            TestHost.Create(services =>
                OnSwim(SeedOf(web), options => options.Name = "chat")(services.AddSignalR())
            )
        );
        await worker.StartedAsync();

        // The first hub has no client, and is mapped all the same.
        await worker
            .Services.GetRequiredService<IHubContext<ChatHub>>()
            .Clients.All.SendAsync("Text", Deadline.Token);
        await worker
            .Services.GetRequiredService<IHubContext<Copy>>()
            .Clients.All.SendAsync("Text", Deadline.Token);
        await worker.Log.SaysAsync($"No instance maps the SignalR hub {typeof(Copy)}, so");
        await Deadline.UntilAsync(HasHint, () => "it is a hint");

        var other = Own(new HubServer(OnSwim(SeedOf(web))));
        other.App.MapHub<Copy>("/copy");
        await other.StartAsync();

        await Deadline.UntilAsync(() => !HasHint(), () => "the hint is withdrawn");
        Assert.Single(worker.Log.GetSnapshot(), entry => entry.Message.Contains("unmapped-hub"));
        Assert.DoesNotContain("unmapped-hub", $"{web.Log}");

        bool HasHint() => worker.Cluster.Hints.Any(hint => hint.Text.Contains("unmapped-hub"));
    }

    public sealed class Copy : Hub;
}
