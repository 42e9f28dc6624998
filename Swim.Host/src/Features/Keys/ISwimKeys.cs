namespace Swim.Host;

/// <summary>Shows and rotates the encryption keys of a running cluster.</summary>
/// <remarks>
/// A rotation has three steps: install the new key, use it, and remove the old one. Call each step on one
/// member, and it applies to all. A step is rejected while it would lock a member out. All steps except
/// <see cref="InstallAsync"/> wait while the local member is still joining.
/// </remarks>
public interface ISwimKeys
{
    /// <summary>
    /// The encryption keys that members accept, with how many members accept and use each, as far as the
    /// local member knows. The key that all should send with comes first.
    /// </summary>
    IReadOnlyList<SwimKeyUse> Uses { get; }

    /// <summary>
    /// The members that a key change is waiting for, or an empty list if no change is in progress.
    /// </summary>
    /// <remarks>
    /// These are the members that are behind the local one, and those that went Down but may still be running
    /// (<see cref="SwimNodeOptions.KeyRetention"/>).
    /// </remarks>
    IReadOnlyList<NodeIdentity> Awaited { get; }

    /// <summary>
    /// The members, including the local one, that cannot save new encryption keys, because they have no key
    /// provider or a read-only key file.
    /// </summary>
    /// <remarks>
    /// If such a member restarts after a rotation, it is locked out until you give it the new key.
    /// </remarks>
    IReadOnlyList<NodeIdentity> UnableToSave { get; }

    /// <summary>
    /// Starts to replace all encryption keys of the cluster with one new key. The task completes when the
    /// rotation has started, not when it has finished.
    /// </summary>
    /// <remarks>
    /// Members first accept the key, then send with it, and then drop the other keys. Each step starts when
    /// all members are ready for it.
    /// </remarks>
    /// <param name="key">The new key, or null to generate one, which then exists only in the cluster.</param>
    /// <param name="cancellationToken">Cancels the rotation if it has not started yet.</param>
    /// <returns>The <see cref="SwimKey.Id"/> of the key.</returns>
    /// <exception cref="InvalidOperationException">The cluster has no keys.</exception>
    Task<string> RotateAsync(SwimKey? key = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Makes all members accept an additional encryption key. This is the first step of a rotation.
    /// </summary>
    /// <param name="key">The new key, or null to generate one, which then exists only in the cluster.</param>
    /// <param name="cancellationToken">Cancels the step if it has not started yet.</param>
    /// <returns>The <see cref="SwimKey.Id"/> of the key.</returns>
    /// <exception cref="InvalidOperationException">The cluster has no keys, or too many; the message says which.</exception>
    Task<string> InstallAsync(SwimKey? key = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Makes all members encrypt with an installed key. This is the second step of a rotation.
    /// </summary>
    /// <param name="keyId">The <see cref="SwimKey.Id"/> of an installed key.</param>
    /// <param name="cancellationToken">Cancels the step if it has not started yet.</param>
    /// <exception cref="ArgumentException">No such key is installed.</exception>
    /// <exception cref="InvalidOperationException">Members do not have the key yet; the message names them.</exception>
    Task UseAsync(string keyId, CancellationToken cancellationToken = default);

    /// <summary>
    /// Makes all members stop accepting an encryption key. This is the last step of a rotation.
    /// </summary>
    /// <param name="keyId">The <see cref="SwimKey.Id"/> of an installed key.</param>
    /// <param name="cancellationToken">Cancels the step if it has not started yet.</param>
    /// <exception cref="ArgumentException">No such key is installed.</exception>
    /// <exception cref="InvalidOperationException">Members still send with the key; the message names them.</exception>
    Task RemoveAsync(string keyId, CancellationToken cancellationToken = default);
}

/// <summary>
/// The use of one encryption key in the cluster: how many members accept it, and how many send with it.
/// </summary>
/// <param name="Id">The key's <see cref="SwimKey.Id"/>.</param>
/// <param name="IsInstalled">
/// Whether all members should accept the key. If false, it is being removed.
/// </param>
/// <param name="Accepting">The number of members that accept the key, including the local one.</param>
/// <param name="Sending">The number of members that send with the key, including the local one.</param>
/// <param name="Members">The number of active members, including the local one.</param>
public sealed record SwimKeyUse(string Id, bool IsInstalled, int Accepting, int Sending, int Members);
