using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>Hubs that are kept off the backplane.</summary>
public sealed class LocalHubTests : HubFarm
{
    [Fact]
    public async Task A_hub_that_is_excluded_reaches_only_its_own_instance_and_the_others_stay_on_the_backplane()
    {
        var first = await StartAsync();
        var far = await ConnectAsync(first);
        var second = await Own(
                new HubServer(signalR => OnSwim(SeedOf(first))(signalR.ExcludeFromSwim<ChatHub>()))
            )
            .StartAsync();
        var near = await ConnectAsync(second);
        await first.WaitForTablesAsync(1);

        await second.Clients.All.SendAsync("Text", "near", Deadline.Token);
        await near.ExpectAsync("near");
        await first.Clients.All.SendAsync("Text", "far", Deadline.Token);
        await far.ExpectAsync("far");
        await second.Clients.All.SendAsync("Text", "near again", Deadline.Token);
        await near.ExpectAsync("near again");

        Assert.IsType<SwimHubLifetimeManager<OtherHub>>(
            second.Services.GetService<HubLifetimeManager<OtherHub>>()
        );
    }

    [Fact]
    public async Task The_hub_of_Blazor_has_the_lifetime_manager_of_a_single_server()
    {
        var server = await StartAsync();
        var hub = typeof(Microsoft.AspNetCore.Components.Server.CircuitOptions)
            .Assembly.GetTypes()
            .Single(type => type.IsSubclassOf(typeof(Hub)));

        Assert.IsType(
            typeof(DefaultHubLifetimeManager<>).MakeGenericType(hub),
            server.Services.GetService(typeof(HubLifetimeManager<>).MakeGenericType(hub))
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_manager_of_the_application_causes_a_warning_unless_it_has_created_that_of_Swim(
        bool createsSwims
    )
    {
        var server = await Own(
                new HubServer(signalR =>
                {
                    OnSwim(null)(signalR);
                    signalR.Services.AddSingleton<HubLifetimeManager<ChatHub>>(services =>
                        createsSwims
                            ? ActivatorUtilities.CreateInstance<SwimHubLifetimeManager<ChatHub>>(services)
                            : new OwnManager()
                    );
                })
            )
            .StartAsync();

        Assert.Equal(!createsSwims, server.Log.GetSnapshot().Any(entry => entry.Id.Id == 212));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_manager_that_precedes_the_backplane_fails_the_start_unless_its_hub_is_excluded(
        bool isExcluded
    )
    {
        var error = await Record.ExceptionAsync(() =>
            Own(
                    new HubServer(signalR =>
                    {
                        signalR.Services.AddSingleton<HubLifetimeManager<ChatHub>>(new OwnManager());
                        OnSwim(null)(isExcluded ? signalR.ExcludeFromSwim<ChatHub>() : signalR);
                    })
                )
                .StartAsync()
        );

        Assert.Equal(isExcluded, error is null);
        Assert.Contains(isExcluded ? "" : "call AddSignalR().AddSwim() first", error?.Message ?? "");
    }

    private sealed class OwnManager()
        : DefaultHubLifetimeManager<ChatHub>(NullLogger<DefaultHubLifetimeManager<ChatHub>>.Instance);
}
