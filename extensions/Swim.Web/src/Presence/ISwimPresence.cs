namespace Swim.Web;

/// <summary>
/// Tells which users are online at any instance of the application, and who is in a group. <c>AddClusterPresence</c> registers it as a
/// singleton.
/// </summary>
/// <remarks>
/// Each instance answers from its own memory. Only after its start does a method wait for the others, for 30 seconds at most. User ids and group
/// names are compared ordinally, and have 1 to 256 bytes in UTF-8; each method throws an <see cref="ArgumentException"/> for any other.
/// </remarks>
public interface ISwimPresence
{
    /// <summary>
    /// Makes a user online until the result is disposed or this instance ends. Connections of SignalR and of Blazor Server are tracked
    /// without this call.
    /// </summary>
    /// <param name="userId">The user.</param>
    /// <param name="data">A text of at most 1,024 bytes in UTF-8, which all instances can read; null for none.</param>
    /// <param name="close">
    /// Closes the connection for <see cref="DisconnectAsync"/>, on the thread pool. With null, that method skips the connection.
    /// </param>
    /// <exception cref="InvalidOperationException">This instance has <see cref="SwimPresenceOptions.MaxEntries"/>.</exception>
    ISwimPresenceHandle Track(string userId, string? data = null, Action? close = null);

    /// <summary>Returns whether a user has a connection at any instance, or had one within <see cref="SwimPresenceOptions.LeaveDelay"/>.</summary>
    /// <param name="userId">The user.</param>
    /// <param name="cancellationToken">Ends the wait of an instance that starts.</param>
    ValueTask<bool> IsOnlineAsync(string userId, CancellationToken cancellationToken = default);

    /// <summary>Returns a user who is online or in a group, or else null.</summary>
    /// <param name="userId">The user.</param>
    /// <param name="group">The group; null for all users who are online.</param>
    /// <param name="cancellationToken">Ends the wait of an instance that starts.</param>
    ValueTask<SwimPresentUser?> FindAsync(
        string userId,
        string? group = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Returns the number of users who are online or in a group. A user with several connections counts once.</summary>
    /// <param name="group">The group; null for all users who are online.</param>
    /// <param name="cancellationToken">Ends the wait of an instance that starts.</param>
    ValueTask<int> CountAsync(string? group = null, CancellationToken cancellationToken = default);

    /// <summary>Returns one page of the users who are online or in a group, in the ordinal order of their ids.</summary>
    /// <param name="group">The group; null for all users who are online.</param>
    /// <param name="after">The last user id of the previous page, which may come from another instance; null for the first page.</param>
    /// <param name="limit">The size of the page, from 1 to 1,000. A shorter page is the last.</param>
    /// <param name="cancellationToken">Ends the wait of an instance that starts.</param>
    ValueTask<IReadOnlyList<SwimPresentUser>> ListAsync(
        string? group = null,
        string? after = null,
        int limit = 100,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Yields a <see cref="SwimPresenceChangeKind.Reset"/>, and then the changes of one group at all instances. It ends when this instance
    /// stops.
    /// </summary>
    /// <remarks>Every instance sees every change, so a reader should tell only the clients of its own instance.</remarks>
    /// <param name="group">The group; null for all users who are online.</param>
    /// <param name="cancellationToken">Ends the enumeration with an <see cref="OperationCanceledException"/>.</param>
    IAsyncEnumerable<SwimPresenceChange> WatchAsync(
        string? group = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Yields what <see cref="WatchAsync"/> does, for the users who are online and for all groups together.</summary>
    /// <param name="cancellationToken">Ends the enumeration with an <see cref="OperationCanceledException"/>.</param>
    IAsyncEnumerable<SwimPresenceChange> WatchAllAsync(CancellationToken cancellationToken = default);

    /// <summary>Closes a user's connections at all instances that are not down. It does not keep the user from connecting again.</summary>
    /// <param name="userId">The user.</param>
    /// <param name="cancellationToken">Ends the wait, but not the closing.</param>
    /// <returns>The number of connections that are being closed.</returns>
    /// <exception cref="IOException">An instance did not confirm it. All others have closed their connections.</exception>
    Task<int> DisconnectAsync(string userId, CancellationToken cancellationToken = default);
}

/// <summary>A user who is online or in a group.</summary>
/// <param name="UserId">The user.</param>
/// <param name="Connections">
/// The user's connections at all instances, or those in the group. It is 0 during <see cref="SwimPresenceOptions.LeaveDelay"/>.
/// </param>
/// <param name="Data">Of those connections that have data, the data that was set last; null if none has any.</param>
public sealed record SwimPresentUser(string UserId, int Connections, string? Data);

/// <summary>The kind of a change of presence.</summary>
public enum SwimPresenceChangeKind
{
    /// <summary>The reader must read the list, because it has just begun or was more than 65,536 changes behind.</summary>
    Reset,

    /// <summary>The user has come online, or has joined the group.</summary>
    Joined,

    /// <summary>The user's data has changed.</summary>
    Updated,

    /// <summary>The user has had no connection, or none in the group, for <see cref="SwimPresenceOptions.LeaveDelay"/>.</summary>
    Left,
}

/// <summary>A change of the users who are online or in a group.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="Group">The group; null for the users who are online, and for a reset of all groups.</param>
/// <param name="UserId">The user; empty for a reset.</param>
/// <param name="Data">The user's data after the change, or the last data of a user who has left.</param>
public sealed record SwimPresenceChange(
    SwimPresenceChangeKind Kind,
    string? Group,
    string UserId,
    string? Data
);
