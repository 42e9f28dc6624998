using Microsoft.Extensions.DependencyInjection;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>Ownership as the target of direct messages.</summary>
public sealed class OwnerTargetTests
{
    [Fact]
    public async Task A_call_goes_to_the_owner_of_a_key_and_waits_for_one()
    {
        await using var host = TestHost.Create(swim =>
            swim.ConfigureMessaging(options => options.CallTimeout = Deadline.Longest)
                .AddOwnership()
                .AddMessageHandler("who", (_, message, _) =>
                {
                    message.Reply(message.Payload);
                    return default;
                })
        );
        var ownership = host.Services.GetRequiredService<IOwnership>();
        var call = host
            .Services.GetRequiredService<ISwimMessenger>()
            .CallAsync(ownership.TargetFor("user-1"), "who", "me", null, Deadline.Token);
        Assert.False(call.IsCompleted);

        await host.StartAsync(Deadline.Token);
        Assert.Equal("me", await call.Within("the reply"));
    }
}
