using Swim.Caching;
using Swim.Host;

namespace Swim.Released.Mixed;

/// <content>The invalidations of an application's own cache.</content>
internal sealed partial class ShopService
{
    private void AddOwnCache(ISwimBuilder swim)
    {
        swim.AddClusterInvalidation<Catalog>();
        Do("invalidate", async words =>
            await Get<ISwimInvalidationPublisher<Catalog>>().PublishAsync(words[0])
        );
    }

    private sealed class Catalog : ISwimInvalidationHandler
    {
        public Task InvalidateAsync(string text, CancellationToken cancellationToken)
        {
            Print(new { heard = text });
            return Task.CompletedTask;
        }

        public Task ClearAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
