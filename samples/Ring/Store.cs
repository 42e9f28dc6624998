using System.Text.Json.Serialization.Metadata;
using Swim;
using Swim.Host;
using Swim.Partitioning;

namespace Ring;

/// <summary>Reads and writes keys on all their owners. A call is retried until it succeeds or is cancelled.</summary>
internal sealed class Store(IOwnership ownership, ISwimMessenger messenger)
{
    public const int Copies = 3;
    public const string Read = "ring.read";
    public const string Write = "ring.write";

    // A batch of the longest entries fits into a message of 4 MiB, even if JSON escapes every character.
    public const int BatchSize = 64;
    public const int MaxEntryLength = 10_000;

    public static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    public async Task<string?> GetAsync(string key, CancellationToken token) =>
        (await GetEntryAsync(key, token))?.Value;

    public async Task PutAsync(string key, string value, CancellationToken token)
    {
        if (key.Length + value.Length > MaxEntryLength)
        {
            throw new ArgumentException($"A key and its value can have at most {MaxEntryLength} characters.");
        }

        // The write must win over the stored entry, even if the clock of that entry's writer was ahead.
        var stored = await GetEntryAsync(key, token);
        var entry = new Entry(key, value, Math.Max(DateTime.UtcNow.Ticks, (stored?.Version ?? 0) + 1));

        while (!await TryCopyAsync(ownership.Current, [entry], token))
        {
            await Task.Delay(RetryPeriod, token);
        }
    }

    /// <summary>Sends entries to their owners, and returns whether all owners have them and agree with the map.</summary>
    public async Task<bool> TryCopyAsync(OwnershipMap map, Entry[] entries, CancellationToken token)
    {
        var calls =
            from entry in entries
            from owner in map.OwnersOf(entry.Key, Copies)
            group entry by owner into batch
            select CallAsync(batch.Key, Write, [.. batch], RingJson.Default.EntryArray, token);

        return Agree(map, await Task.WhenAll(calls));
    }

    // An owner with the same fingerprint knows that it is an owner, so it keeps its copy.
    private static bool Agree(OwnershipMap map, Answer?[] answers) =>
        answers.Length > 0 && answers.All(answer => answer?.Fingerprint == map.Fingerprint);

    private async Task<Entry?> GetEntryAsync(string key, CancellationToken token)
    {
        while (true)
        {
            var map = ownership.Current;
            var owners = map.OwnersOf(key, Copies);

            // If all owners are new, the copy is still on a former owner. That member drops it only after the owners have it, so they are asked again.
            var answers = await ReadAsync(owners, key, token);
            answers = IsMissing(answers)
                ? await ReadAsync(messenger.GetReceivers(Read), key, token)
                : answers;
            answers = IsMissing(answers) ? await ReadAsync(owners, key, token) : answers;

            // A new owner may have no copy yet, so the newest answer counts.
            if (Agree(map, answers))
            {
                return answers.Max(answer => answer!.Entry);
            }

            await Task.Delay(RetryPeriod, token);

            bool IsMissing(Answer?[] all) => Agree(map, all) && all.All(answer => answer!.Entry is null);
        }
    }

    private Task<Answer?[]> ReadAsync(
        IEnumerable<NodeIdentity> members,
        string key,
        CancellationToken token
    ) => Task.WhenAll(members.Select(member => CallAsync(member, Read, key, RingJson.Default.String, token)));

    private async Task<Answer?> CallAsync<T>(
        NodeIdentity owner,
        string name,
        T request,
        JsonTypeInfo<T> type,
        CancellationToken token
    )
    {
        try
        {
            return await messenger.CallAsync(
                owner,
                name,
                request,
                type,
                RingJson.Default.Answer,
                CallTimeout,
                token
            );
        }
        catch (SwimMessageException)
        {
            // The owner is gone or slow. A retry is safe, because writing an entry twice changes nothing.
            return null;
        }
    }
}
