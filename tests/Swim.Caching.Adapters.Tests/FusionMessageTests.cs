using System.Buffers.Binary;
using System.Collections.Concurrent;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.DangerZone;

namespace Swim.Caching.Adapters.Tests;

/// <summary>Messages of FusionCache that are late or damaged. A member without a cache records real ones, and sends them again.</summary>
public sealed class FusionMessageTests : IAsyncDisposable
{
    private const string Topic = "fusion-cache.default";

    // The detail of a batch's only removal ends with the timestamp, the channel, and the id of the source.
    private const int TimestampFromEnd = sizeof(long) + sizeof(ulong) + 6;

    private readonly Instances _instances = new();
    private readonly ConcurrentQueue<byte[]> _recorded = [];
    private IFusionCache _writer = null!;
    private IFusionCache _reader = null!;
    private ISwimMessenger _replayer = null!;
    private NodeIdentity _readerIdentity;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_earlier_message_that_arrives_late_does_not_undo_an_own_clearing_or_removal_of_a_tag(
        bool clears
    )
    {
        await StartAsync();
        var earlier = await RecordAsync(() => RemoveAsync(_writer, options: null));
        await _reader.GetAsync("a1", "old");

        // FusionCache tells its backplane in the background, and with these options never.
        await RemoveAsync(_reader, _reader.Quiet());
        await ReplayAsync(earlier);

        Assert.Null(await _reader.PeekAsync("a1"));

        ValueTask RemoveAsync(IFusionCache cache, FusionCacheEntryOptions? options) =>
            clears
                ? cache.ClearAsync(false, options, Deadline.Token)
                : cache.RemoveByTagAsync("a", options, Deadline.Token);
    }

    [Fact]
    public async Task A_clearing_that_is_dated_far_ahead_removes_the_entries_and_no_later_ones()
    {
        await StartAsync();
        var clearing = await RecordAsync(() => _writer.ClearAsync(false, token: Deadline.Token));
        await _reader.GetAsync("a1", "old");
        BinaryPrimitives.WriteInt64LittleEndian(clearing.AsSpan(^TimestampFromEnd), DateTime.MaxValue.Ticks);

        await ReplayAsync(clearing);

        Assert.Equal("new", await _reader.GetAsync("a1", "new"));
        Assert.Equal("new", await _reader.PeekAsync("a1"));
    }

    [Fact]
    public async Task After_any_message_removals_still_arrive()
    {
        await StartAsync();
        byte[][] valid =
        [
            await RecordAsync(() => _writer.SetAsync("a1", "value", token: Deadline.Token)),
            await RecordAsync(() => _writer.RemoveAsync("a1", token: Deadline.Token)),
            await RecordAsync(() => _writer.ExpireAsync("a1", token: Deadline.Token)),
            await RecordAsync(() => _writer.RemoveByTagAsync("a", token: Deadline.Token)),
            await RecordAsync(() => _writer.ClearAsync(token: Deadline.Token)),
        ];

        await RandomRuns.PlayAsync(1, 2, FuzzAsync);

        async Task FuzzAsync(int randomSeed)
        {
            var random = new Random(randomSeed);

            for (var round = 0; round < 100; round++)
            {
                await _reader.GetAsync("a1", "old");
                await ReplayAsync([.. Enumerable.Range(0, 10).Select(_ => Damage.OfAny(valid, random))]);
            }

            await _reader.GetAsync("a1", "old");
            await _reader.HearsAsync(_writer);
            await _writer.RemoveAsync("a1", token: Deadline.Token);
            await _reader.LoadsAsync("a1", "new");
            await _reader.RemoveAsync("a1", _reader.Quiet(), Deadline.Token);
        }
    }

    public ValueTask DisposeAsync() => _instances.DisposeAsync();

    private async Task StartAsync()
    {
        var reader = await StartCacheAsync("reader");
        var replayer = await _instances.StartAsync(swim => swim.AddMessageHandler(Topic, Record));
        _writer = (await StartCacheAsync("writer")).Cache();
        _reader = reader.Cache();
        _readerIdentity = reader.Cluster.Identity;
        _replayer = replayer.Services.GetRequiredService<ISwimMessenger>();
        await _reader.HearsAsync(_writer);
        await Instances.UntilAsync(IsRecordingAsync, "the messages are recorded");

        Task<TestWebHost> StartCacheAsync(string id) =>
            _instances.StartAsync(swim =>
                swim.AddCache()
                    .WithOptions(options => options.SetInstanceId(id))
                    .WithSwimBackplane(Instances.NeverExpire)
                    .WithOptions(options =>
                        options.DefaultEntryOptions.AllowBackgroundBackplaneOperations = false
                    )
            );

        async Task<bool> IsRecordingAsync()
        {
            await _writer.RemoveAsync("first", token: Deadline.Token);
            return !_recorded.IsEmpty;
        }

        ValueTask Record(IServiceProvider services, SwimMessage message, CancellationToken token)
        {
            if (message.Kind == SwimMessageKind.Message && message.Payload.Span.EndsWith("writer"u8))
            {
                _recorded.Enqueue(message.Payload.ToArray());
            }

            return default;
        }
    }

    /// <summary>Returns the message of a change, once the reader has applied it.</summary>
    private async Task<byte[]> RecordAsync(Func<ValueTask> change)
    {
        var began = TimeProvider.System.GetUtcNow().UtcTicks;
        await change();
        await Deadline.UntilAsync(() => _recorded.Any(IsNew), () => "the change is recorded");
        var recorded = _recorded.First(IsNew);
        await _reader.HearsAsync(_writer);
        return recorded;

        bool IsNew(byte[] batch) =>
            BinaryPrimitives.ReadInt64LittleEndian(batch.AsSpan(^TimestampFromEnd)) >= began;
    }

    /// <summary>Sends messages to the reader, and asks it to confirm that it has applied them.</summary>
    private async Task ReplayAsync(params byte[][] messages)
    {
        foreach (var message in messages)
        {
            await _replayer.SendAsync(_readerIdentity, Topic, message, Deadline.Token);
        }

        await _replayer.CallAsync(_readerIdentity, Topic, new byte[] { 3 }, null, Deadline.Token);
    }
}
