using Microsoft.Extensions.Time.Testing;
using Swim.Web.Tests.Forwarding.Support;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.6: the forwarder follows its options, and gives back what counts towards its limits.</summary>
public sealed class ForwardingLimitTests
{
    private const int MaxWaitingRequests = 10_000;

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_request_counts_as_waiting_once_however_often_it_is_tried()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var shards = WithClock(clock, retryTimeout: TimeSpan.FromHours(1));
        var only = await shards.StartAsync();
        await shards.AssignAsync(null, only);
        var answers = Enumerable
            .Range(0, 200)
            .Select(_ => shards.PostAsync(only, "/echo/7").TextAsync())
            .ToList();

        await Deadline.UntilAsync(HasRetriedAfterASecond, () => "the requests are tried often enough");
        await shards.AssignAsync(only, only);

        Assert.All(await Task.WhenAll(answers), answer => Assert.Equal("200 a:", answer));

        bool HasRetriedAfterASecond()
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            return only.Retries("no_owner") > MaxWaitingRequests + answers.Count
                || answers.Exists(answer => answer.IsCompleted);
        }
    }

    [Fact]
    public async Task A_request_with_no_time_left_is_not_tried_again()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var shards = WithClock(clock, TimeSpan.Zero);
        var only = await shards.StartAsync();
        await shards.AssignAsync(null, only);

        var answer = await shards.PostAsync(only, "/echo/7").TextAsync().Within("the answer");

        Assert.StartsWith("503", answer);
        Assert.Equal(0, only.Retries("no_owner"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_owner_is_called_at_the_Address_of_its_options()
    {
        using var closed = new ClosedPort();
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.Services.Configure<OwnerForwardingOptions>(options => options.Address = closed.Url),
        };
        var (entry, owner) = await shards.StartPairAsync();

        var answer = shards.PostAsync(entry, "/echo/7").TextAsync();
        await entry.RetriesAsync("unreachable");
        await shards.AssignAsync(entry, entry, owner);

        Assert.Equal("200 a:", await answer);
    }

    [Fact]
    public async Task R29_6_An_owner_without_the_key_gets_no_request_at_an_address_outside_the_allowed_networks()
    {
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder
                    .Services.Configure<OwnerForwardingOptions>(options =>
                        options.Address = "http://127.0.0.2:1"
                    )
                    .Configure<SwimOptions>(options =>
                    {
                        options.Encryption = SwimEncryption.Preferred;
                        options.AllowedNetworks.Add("127.0.0.1/32");
                    }),
        };
        var (entry, _) = await shards.StartPairAsync();

        Assert.StartsWith("502 ", await shards.PostAsync(entry, "/echo/7").TextAsync());
    }

    private static Shards WithClock(TimeProvider clock, TimeSpan retryTimeout) =>
        new()
        {
            Configure = (builder, _) =>
                builder
                    .Services.AddSingleton(clock)
                    .Configure<OwnerForwardingOptions>(options => options.RetryTimeout = retryTimeout),
        };
}
