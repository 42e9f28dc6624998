namespace Swim.Host;

/// <summary>What a member asks of the drivers of its extensions. Any thread may call it.</summary>
internal interface IExtensionDriver
{
    /// <summary>Queues a call of <see cref="Extension.Changed"/>. It never waits for the lock.</summary>
    void Tell(IEnumerable<NodeIdentity> changed);

    /// <summary>Queues an event for the extension, if the extension receives events of that name. It never waits for the lock.</summary>
    void Tell(ClusterEvent published);

    /// <summary>Asks the extension to finish, and waits for it until its time is up or the token is cancelled. It does not throw.</summary>
    Task FinishAsync(Ending ending, TimeSpan leaveTimeout, CancellationToken cancellationToken);

    void Stop();
}
