namespace Swim.Host;

/// <summary>
/// The recipient of a message or call: a member chosen by its identity, by its name or by a callback. A
/// <see cref="NodeIdentity"/> converts to it implicitly.
/// </summary>
public readonly record struct MessageTarget
{
    internal NodeIdentity? Identity { get; private init; }

    internal string? Name { get; private init; }

    internal Func<CancellationToken, ValueTask<NodeIdentity>>? Resolver { get; private init; }

    /// <inheritdoc cref="FromNodeIdentity"/>
    public static implicit operator MessageTarget(NodeIdentity member) => FromNodeIdentity(member);

    /// <summary>
    /// Creates a target for the process with the given identity. A member that restarts has a new identity,
    /// so the target does not follow it.
    /// </summary>
    /// <param name="member">The identity, which may be that of this member.</param>
    public static MessageTarget FromNodeIdentity(NodeIdentity member) => new() { Identity = member };

    /// <summary>
    /// Creates a target for the active member with the given name. If several have that name, the message
    /// goes to the youngest one that has a receiver for it.
    /// </summary>
    /// <param name="name">The name, as in <see cref="MemberMetadata.Name"/>.</param>
    public static MessageTarget Named(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new() { Name = name };
    }

    /// <summary>
    /// Creates a target whose member a callback chooses for each message, for example the owner of a key.
    /// </summary>
    /// <remarks>
    /// If the chosen member is gone and cannot have handled the message, the callback is called again, until
    /// the timeout.
    /// </remarks>
    /// <param name="resolve">Chooses the member. Its token is cancelled when the send or call times out or is cancelled.</param>
    public static MessageTarget ResolvedBy(Func<CancellationToken, ValueTask<NodeIdentity>> resolve)
    {
        ArgumentNullException.ThrowIfNull(resolve);
        return new() { Resolver = resolve };
    }

    /// <summary>Returns the target's identity or name as text, for logs.</summary>
    public override string ToString() =>
        Identity?.ToString() ?? (Name is null ? "a chosen member" : $"'{Name}'");
}
