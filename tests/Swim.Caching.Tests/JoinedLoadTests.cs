using System.Diagnostics.Tracing;

namespace Swim.Caching.Tests;

public sealed class JoinedLoadTests
{
    [Fact]
    public async Task A_caller_asks_again_if_an_outdated_load_ends_in_the_moment_in_which_it_joins()
    {
        await using var only = await Instance.StartAsync();
        var loading = new TaskCompletionSource<string>();
        var first = ReadAsync(loading.Task);
        await only.Cache.RemoveAsync("a1", Deadline.Token);

        using var listener = new JoinListener(() =>
        {
            loading.SetResult("old");
            first.Wait(Deadline.Token);
        });
        var second = ReadAsync(Task.FromResult("new"));

        Assert.True(first.IsCompletedSuccessfully);
        Assert.Equal("new", await second);

        Task<string> ReadAsync(Task<string> source) =>
            only
                .Cache.GetOrCreateAsync(
                    "a1",
                    _ => new ValueTask<string>(source),
                    cancellationToken: CancellationToken.None
                )
                .AsTask();
    }

    /// <summary>
    /// Calls <c>joined</c> when a read on the creating thread has joined a running load, and has not yet looked at the result. Microsoft's cache writes an
    /// event at that point.
    /// </summary>
    private sealed class JoinListener(Action joined) : EventListener
    {
        private readonly int _thread = Environment.CurrentManagedThreadId;

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == "Microsoft-Extensions-HybridCache")
            {
                EnableEvents(eventSource, EventLevel.Verbose);
            }
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (eventData.EventName == "StampedeJoin" && Environment.CurrentManagedThreadId == _thread)
            {
                joined();
            }
        }
    }
}
