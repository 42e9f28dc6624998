using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Swim.TestKit;

/// <summary>Keeps the entries of a log, so that a test can wait for one. It prints as their messages.</summary>
public sealed class KeptLog : FakeLogCollector
{
    /// <summary>A logger that writes here, for code that runs without a host.</summary>
    public ILogger Logger => new FakeLogger(this);

    public IEnumerable<int> Ids => GetSnapshot().Select(entry => entry.Id.Id);

    /// <summary>The entries of a category: all, or those with one id.</summary>
    public List<FakeLogRecord> Of(string category, int? id = null) =>
        [.. GetSnapshot().Where(entry => entry.Category == category && (id is null || entry.Id.Id == id))];

    /// <summary>Waits for a message with these words, and returns its level.</summary>
    public async Task<LogLevel> SaysAsync(string words)
    {
        await Deadline.UntilAsync(() => Find() is not null, () => $"the log says '{words}'. {this}");
        return Find()!.Level;

        FakeLogRecord? Find() => GetSnapshot().FirstOrDefault(entry => entry.Message.Contains(words));
    }

    public override string ToString() => string.Join('\n', GetSnapshot().Select(entry => entry.Message));
}
