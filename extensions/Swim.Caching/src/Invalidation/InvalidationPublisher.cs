namespace Swim.Caching;

/// <summary>R21.8: sends each text as the removal of a key, under a topic that no other kind of cache has.</summary>
internal sealed class InvalidationPublisher<THandler>(Backplane backplane)
    : ISwimInvalidationPublisher<THandler>
    where THandler : ISwimInvalidationHandler
{
    public Backplane Backplane => backplane;

    public Task PublishAsync(string text, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(text);
        return backplane.SendAsync([Removal.OfKey(text)], cancellationToken).AsTask();
    }
}
