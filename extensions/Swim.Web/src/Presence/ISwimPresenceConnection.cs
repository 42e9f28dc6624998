namespace Swim.Web;

/// <summary>One connection of a user, which can have data and be in groups of presence. These are not the groups of SignalR.</summary>
/// <remarks>
/// Any thread may use it. Once the connection has ended, its methods do nothing. A group name has 1 to 256 bytes in UTF-8, and data at most
/// 1,024; each method throws an <see cref="ArgumentException"/> for any other.
/// </remarks>
public interface ISwimPresenceConnection
{
    /// <summary>Sets the data that the list of online users has for this connection.</summary>
    /// <param name="data">The text; null for none.</param>
    void SetData(string? data);

    /// <summary>Adds the connection to a group until it ends, or replaces its data in that group.</summary>
    /// <param name="group">The group, which all hubs and circuits of the application share.</param>
    /// <param name="data">The text that the group's list has for this connection; null for none.</param>
    /// <exception cref="InvalidOperationException">
    /// The connection is in 1,000 groups, or this instance has <see cref="SwimPresenceOptions.MaxEntries"/>.
    /// </exception>
    void Join(string group, string? data = null);

    /// <summary>Removes the connection from a group, if it is in that group.</summary>
    /// <param name="group">The group.</param>
    void Leave(string group);
}

/// <summary>A connection that the application tracks itself, with <see cref="ISwimPresence.Track"/>. Dispose it when the connection ends.</summary>
public interface ISwimPresenceHandle : ISwimPresenceConnection, IDisposable;
