using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Swim.Host;

/// <summary>A page of other members. However many requests ask for it, they cause only a few calls. Any thread may use it.</summary>
/// <param name="fetch">Calls a member for the page, with a text to look up or null.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class RelayedPage(Func<string?, Task<JsonElement>> fetch)
{
    // Different texts cannot share a result, so they take turns. The pause uses the system clock, like RecentResult.
    private static readonly TimeSpan SearchPause = TimeSpan.FromMilliseconds(100);

    private readonly RecentResult<JsonElement> _plain = new(() => fetch(null));
    private readonly SemaphoreSlim _turn = new(1);
    private (string Text, RecentResult<JsonElement> Result)? _lastSearch;

    public async Task<JsonElement> ReadAsync(string? lookUp, CancellationToken stop)
    {
        var result = lookUp is null ? _plain : await SearchAsync(lookUp, stop).ConfigureAwait(false);
        return await result.GetAsync(stop).ConfigureAwait(false);
    }

    private async Task<RecentResult<JsonElement>> SearchAsync(string text, CancellationToken stop)
    {
        await _turn.WaitAsync(stop).ConfigureAwait(false);

        try
        {
            if (_lastSearch?.Text != text)
            {
                await Task.Delay(SearchPause, stop).ConfigureAwait(false);
                _lastSearch = (text, new RecentResult<JsonElement>(() => fetch(text)));
            }

            return _lastSearch.Value.Result;
        }
        finally
        {
            _turn.Release();
        }
    }
}
