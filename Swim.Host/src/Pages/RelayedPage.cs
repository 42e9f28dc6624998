using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Swim.Host;

/// <summary>A page that this member fetches from its peers. Requests share results, so many requests cause only a few calls. Any thread may use it.</summary>
/// <param name="fetch">Calls a member for the page.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class RelayedPage(Func<PageQuery, Task<JsonElement>> fetch)
{
    // The delay before each search for a new text, because different texts cannot share a result. The delay uses the system clock, like RecentResult.
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(100);

    private readonly RecentResult<JsonElement> _whole = new(() => fetch(new()));
    private readonly RecentResult<JsonElement> _brief = new(() => fetch(new(IsBrief: true)));
    private readonly SemaphoreSlim _turn = new(1);
    private (PageQuery Query, RecentResult<JsonElement> Result)? _lastSearch;

    public async Task<JsonElement> ReadAsync(PageQuery query, CancellationToken stop)
    {
        var result = query switch
        {
            { LookUp: not null } => await SearchAsync(query, stop).ConfigureAwait(false),
            { IsBrief: true } => _brief,
            _ => _whole,
        };
        return await result.GetAsync(stop).ConfigureAwait(false);
    }

    private async Task<RecentResult<JsonElement>> SearchAsync(PageQuery query, CancellationToken stop)
    {
        await _turn.WaitAsync(stop).ConfigureAwait(false);

        try
        {
            if (_lastSearch?.Query != query)
            {
                await Task.Delay(SearchInterval, stop).ConfigureAwait(false);
                _lastSearch = (query, new RecentResult<JsonElement>(() => fetch(query)));
            }

            return _lastSearch.Value.Result;
        }
        finally
        {
            _turn.Release();
        }
    }
}
