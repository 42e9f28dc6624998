namespace Swim.Host;

/// <summary>
/// R17.12: how far a member has come, given that a cluster may be running out of its reach. Its <see cref="Permit"/> follows from this
/// value. It only ever rises, because a new pod that fails must not take a running pod out of service.
/// </summary>
internal enum Admission
{
    /// <summary>The member is unhealthy, runs no job, owns no key and changes no encryption key.</summary>
    Waiting,

    /// <summary>The member has met others, and no seed refuses it. It serves requests and owns keys, while its jobs still wait.</summary>
    Serving,

    /// <summary>The user has set <see cref="SwimNodeOptions.AloneAfter"/>, and the member acts alone on that assumption.</summary>
    Assumed,

    /// <summary>The member has no seeds, has joined an admitted member, or has founded a cluster.</summary>
    Admitted,
}
