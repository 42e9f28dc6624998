namespace Swim.Host;

/// <summary>The member behind a <see cref="MemberContext"/>: a hosted member, or a cluster that the application has implemented.</summary>
internal interface IContextMember
{
    /// <inheritdoc cref="IMemberContext.Options"/>
    SwimNodeOptions? Options { get; }

    /// <inheritdoc cref="IMemberContext.LastAnsweredProbe"/>
    DateTimeOffset? LastAnsweredProbe { get; }

    SwimSnapshot<NodeIdentity> Snapshot { get; }

    /// <summary>Returns the member's current view of itself and of the cluster. Any thread may call it.</summary>
    MemberView ReadView();

    /// <summary>Notifies the extensions of all changes from now on.</summary>
    void Feed(AttachedExtensions extensions);

    /// <inheritdoc cref="IMemberContext.CheckPortOf"/>
    void CheckPortOf(NodeIdentity process);

    /// <inheritdoc cref="IMemberContext.SetHint"/>
    void SetHint(SwimHintKind kind, string subject, string? text);

    /// <inheritdoc cref="IMemberContext.SetStateAsync"/>
    Task SetStateAsync(string key, ReadOnlyMemory<byte> value, Func<ReadOnlyMemory<byte>, bool>? mayReplace);

    /// <summary>Changes the member's own metadata. Does nothing for a cluster that the application has implemented.</summary>
    void EditMetadata(Action<OwnMetadata> edit);
}
