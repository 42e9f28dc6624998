namespace Swim.Features.Tests;

/// <summary>Stands between an extension and its topic, and tells what passes.</summary>
internal sealed class WatchedTopic(ITopicReader inner) : ITopicReader
{
    /// <summary>Sees each message and mark before the extension does.</summary>
    public Action<SwimMessage>? Taken { get; set; }

    /// <summary>Sees each call, with its receiver, its payload and its reply.</summary>
    public Action<NodeIdentity, ReadOnlyMemory<byte>, Task<ReadOnlyMemory<byte>>>? Called { get; set; }

    public string Name => inner.Name;
    public bool IsReady => inner.IsReady;
    public int Returns => inner.Returns;
    public TimeSpan UnconfirmedTime => inner.UnconfirmedTime;
    public IReadOnlyList<NodeIdentity> Receivers => inner.Receivers;

    public static WatchedTopic Of(IExtensionDriver driver)
    {
        var watched = new WatchedTopic(Private.Read<ITopicReader>(driver, "_topic"));
        Private.Write(driver, "_topic", watched);
        return watched;
    }

    public void RequestConfirmation(TimeSpan olderThan) => inner.RequestConfirmation(olderThan);

    public void AdvertiseAliases(string capability, string[] aliases) =>
        inner.AdvertiseAliases(capability, aliases);

    public ValueTask PublishAsync(ReadOnlyMemory<byte> payload) => inner.PublishAsync(payload);

    public ValueTask SendAsync(NodeIdentity to, ReadOnlyMemory<byte> payload) => inner.SendAsync(to, payload);

    public Task<ReadOnlyMemory<byte>> CallAsync(
        NodeIdentity to,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    ) => inner.CallAsync(to, payload, timeout, cancellationToken);

    public void Transmit(TopicMessage message, Action<Action> post, Action<CallEnd> ended)
    {
        var reply = new TaskCompletionSource<ReadOnlyMemory<byte>>();
        inner.Transmit(message, post, Ended);

        if (message.Kind == RecordKind.Call)
        {
            Called?.Invoke(message.To.Identity!.Value, message.Payload, reply.Task);
        }

        void Ended(CallEnd end)
        {
            _ = end.Reply is { } bytes ? reply.TrySetResult(bytes) : reply.TrySetCanceled();
            ended(end);
        }
    }

    public SwimMessage? Read()
    {
        var message = inner.Read();

        if (message is not null)
        {
            Taken?.Invoke(message);
        }

        return message;
    }

    public void Dispose() => inner.Dispose();
}
