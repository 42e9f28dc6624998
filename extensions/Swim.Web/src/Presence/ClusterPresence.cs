using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>Implements the application's calls to presence. Each method checks its arguments, and then holds the extension's lock briefly.</summary>
internal sealed class ClusterPresence : ISwimPresence
{
    /// <summary>Attaches presence to a member, with which it starts and stops.</summary>
    public ClusterPresence(
        IMemberContext member,
        SwimPresenceOptions options,
        string? applicationName,
        ILogger logger
    )
    {
        options.Validate();
        Telemetry = new PresenceTelemetry(member, logger);
        Driver = member.Attach(
            effects => new PresenceExtension(effects, options, Telemetry),
            new TopicUse(options.TopicOf(applicationName)) { Publishes = true }
        );
    }

    public ExtensionDriver<PresenceExtension> Driver { get; }

    public PresenceTelemetry Telemetry { get; }

    public ISwimPresenceHandle Track(string userId, string? data = null, Action? close = null)
    {
        PresenceLimits.RequireName(userId);
        PresenceLimits.RequireData(data);
        return new TrackedConnection(Driver, userId, data, close);
    }

    public ValueTask<bool> IsOnlineAsync(string userId, CancellationToken cancellationToken = default)
    {
        PresenceLimits.RequireName(userId);
        return ReadAsync(
            parts => parts.Table.Find(PresenceTable.Online, userId) is not null,
            cancellationToken
        );
    }

    public ValueTask<SwimPresentUser?> FindAsync(
        string userId,
        string? group = null,
        CancellationToken cancellationToken = default
    )
    {
        PresenceLimits.RequireName(userId);
        var name = PresenceLimits.GroupOrOnline(group);
        return ReadAsync(parts => parts.Table.Find(name, userId)?.ToUser(), cancellationToken);
    }

    public ValueTask<int> CountAsync(string? group = null, CancellationToken cancellationToken = default)
    {
        var name = PresenceLimits.GroupOrOnline(group);
        return ReadAsync(parts => parts.Table.Count(name), cancellationToken);
    }

    public ValueTask<IReadOnlyList<SwimPresentUser>> ListAsync(
        string? group = null,
        string? after = null,
        int limit = 100,
        CancellationToken cancellationToken = default
    )
    {
        var name = PresenceLimits.GroupOrOnline(group);
        Bounds.Require(
            limit is >= 1 and <= PresenceLimits.MaxListed,
            nameof(limit),
            "must be from 1 to 1,000",
            limit
        );
        return ReadAsync<IReadOnlyList<SwimPresentUser>>(
            parts => parts.Table.List(name, after ?? "", limit),
            cancellationToken
        );
    }

    public IAsyncEnumerable<SwimPresenceChange> WatchAsync(
        string? group = null,
        CancellationToken cancellationToken = default
    ) => ReadChangesAsync(PresenceLimits.GroupOrOnline(group), cancellationToken);

    public IAsyncEnumerable<SwimPresenceChange> WatchAllAsync(
        CancellationToken cancellationToken = default
    ) => ReadChangesAsync(null, cancellationToken);

    public async Task<int> DisconnectAsync(string userId, CancellationToken cancellationToken = default)
    {
        PresenceLimits.RequireName(userId);
        var closing = await ReadAsync(parts => parts.Closer.CloseEverywhereAsync(userId), cancellationToken)
            .ConfigureAwait(false);
        return await closing.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads under the lock, without waiting for the start.</summary>
    public T Read<T>(Func<PresenceExtension, T> read)
    {
        using var scope = Driver.Enter();
        return read(scope.Extension);
    }

    /// <summary>
    /// Waits for the start of presence, and then reads under the lock. The wait has its own timeout, because the member starts last, and a hosted
    /// service that asks during its own start would wait for itself.
    /// </summary>
    private async ValueTask<T> ReadAsync<T>(Func<PresenceExtension, T> read, CancellationToken token)
    {
        var limit = Driver.Member.Started.IsCompleted ? PresenceStart.MaxWait : PresenceStart.MaxStall;
        await Driver
            .Shared.Start.WaitAsync()
            .WaitAsync(limit, Driver.Member.Clock, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return Read(read);
    }

    private async IAsyncEnumerable<SwimPresenceChange> ReadChangesAsync(
        string? group,
        [EnumeratorCancellation] CancellationToken token
    )
    {
        var watcher = await ReadAsync(parts => parts.Watchers.Add(group), token).ConfigureAwait(false);

        try
        {
            await foreach (var change in watcher.Changes.ReadAllAsync(token).ConfigureAwait(false))
            {
                yield return change;
            }
        }
        finally
        {
            using var scope = Driver.Enter();
            scope.Extension.Watchers.Remove(watcher);
        }
    }
}
