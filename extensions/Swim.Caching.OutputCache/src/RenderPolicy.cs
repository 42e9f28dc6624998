using Microsoft.AspNetCore.OutputCaching;

namespace Swim.Caching;

/// <summary>
/// R21.1: notes when a request began, and forbids caching its response if one of its tags was evicted since. The middleware then does not
/// give that response to the requests that have waited for it either. This policy turns caching on for no request.
/// </summary>
internal sealed class RenderPolicy(Backplane backplane) : IOutputCachePolicy
{
    private static readonly AsyncLocal<Render?> Finished = new();

    /// <summary>When the rendering of the response that the middleware is about to store began, by the <see cref="RemovalClock"/>.</summary>
    public static long? RenderBegan => Finished.Value?.Began;

    public ValueTask CacheRequestAsync(OutputCacheContext context, CancellationToken cancellation)
    {
        context.HttpContext.Features.Set(new Render(backplane.Removals.Now));
        return ValueTask.CompletedTask;
    }

    public ValueTask ServeFromCacheAsync(OutputCacheContext context, CancellationToken cancellation) =>
        ValueTask.CompletedTask;

    /// <summary>
    /// Forbids storing an outdated response. The method is not async, because its caller's flow must carry <see cref="RenderBegan"/> to the store.
    /// </summary>
    public ValueTask ServeResponseAsync(OutputCacheContext context, CancellationToken cancellation)
    {
        backplane.ExpireIfDue(key: null);
        var render = context.HttpContext.Features.Get<Render>();
        Finished.Value = render;

        if (
            render is null
            || backplane.IsMemoryOff
            || backplane.Removals.WasRemovedSince(render.Began, "", context.Tags)
        )
        {
            context.AllowCacheStorage = false;
        }

        return ValueTask.CompletedTask;
    }

    private sealed record Render(long Began);
}
