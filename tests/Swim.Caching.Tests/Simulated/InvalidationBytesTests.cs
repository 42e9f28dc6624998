namespace Swim.Caching.Tests.Simulated;

/// <summary>A message on <c>swim:invalidation.NAME</c> (R21.8), as the previous release writes and reads it.</summary>
public sealed class InvalidationBytesTests : CacheTest
{
    private const string Message = """
        01 400d30c1c848de08 // published removals, and the time of day
        00 03000000         // a key of three characters
        7400 e900 6500      // "tée" in UTF-16
        0000                // no detail
        """;

    private protected override bool HasOwnCaches => true;

    [Fact]
    public void A_text_is_published_as_the_removal_of_a_key()
    {
        var writer = Form(1)[0];
        var listener = Cluster.Start(Defaults, writer.Machine).Messages.Subscribe(VirtualCache.Topic);
        Cluster.Run(5);

        writer.Memory.Remove("tée");
        Cluster.Run(0.1);

        GoldenBytes.AssertEqual(Message, Assert.Single(listener.Read).Payload.Span);
    }

    [Fact]
    public void The_handler_gets_the_text_of_a_message()
    {
        var (writer, reader) = (Form(2)[0], Caches[1]);
        reader.Get("tée", 1);
        var bytes = GoldenBytes.Parse(Message);

        reader.Inject(keeper =>
            keeper.Received(
                new SwimMessage(SwimMessageKind.Message, VirtualCache.Topic, writer.Process.Identity, bytes)
            )
        );
        Cluster.Run(0.1);

        Assert.Equal((false, true), (reader.Has("tée"), reader.Has(Stays)));
    }

    [Fact]
    public async Task The_topic_and_the_tag_have_the_name_of_the_cache()
    {
        await using var host = await TestHost
            .Create(swim => swim.AddClusterInvalidation<Handler>(options => options.Name = "catalog"))
            .StartedAsync();

        Assert.Contains(
            "swim:invalidation.catalog",
            host.Cluster.GetMetadata(host.Cluster.Identity).Tags.Keys
        );
        Assert.Equal(
            "swim:invalidation.catalog",
            host.Services.GetRequiredService<InvalidationPublisher<Handler>>().Backplane.Topic
        );
    }

    private sealed class Handler : ISwimInvalidationHandler
    {
        public Task InvalidateAsync(string text, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task ClearAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
