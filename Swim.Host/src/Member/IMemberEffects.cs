namespace Swim.Host;

/// <summary>All that a <see cref="HostedMember"/> needs of the world. No call waits, and none calls the member back at once.</summary>
internal interface IMemberEffects
{
    /// <summary>False if the system has no route for the datagram, or forbids it.</summary>
    /// <param name="isNewFlow">R16.13: whether it comes from a port that is closed at once, so that a load balancer chooses anew.</param>
    bool SendDatagram(NodeIdentity to, ReadOnlySpan<byte> data, bool isNewFlow = false);

    /// <summary>Sends over the given connection, or else over one that this member opens. Returns the connection; null if there can be none.</summary>
    StreamConnection? SendFrame(
        NodeIdentity to,
        ReadOnlySpan<byte> data,
        StreamConnection? over,
        StreamPurpose purpose
    );

    void Close(StreamConnection connection);

    /// <summary>Runs an errand. Its result, or its exception, comes back in a <see cref="HostedMember.Request"/>.</summary>
    void Begin(Errand errand, Action<object?> ended);
}

/// <summary>Work that may take long or fail: a file, a lookup, code of the user. Each feature declares its own.</summary>
/// <param name="OutlastsStop">Whether it saves something, so that a member that stops waits for it.</param>
internal abstract record Errand(bool OutlastsStop);

/// <summary>An errand, with the type of its result.</summary>
internal abstract record Errand<TResult>(bool OutlastsStop = false) : Errand(OutlastsStop);
