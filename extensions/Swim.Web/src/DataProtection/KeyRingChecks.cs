using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Warns of set-ups and keys that put logins at risk, although everything works.</summary>
internal sealed class KeyRingChecks(
    IMemberContext member,
    KeyRingStore store,
    KeyRingProblems problems,
    ApplicationNames names,
    string? environment
) : IDisposable
{
    private const string FutureSubject = "future key";

    private DirectoryUsers? _users;

    /// <summary>Checks what is known before the member starts, and from then on follows the keys.</summary>
    /// <param name="encryptor">What protects the keys that this instance makes, if anything does.</param>
    public void Begin(IXmlEncryptor? encryptor)
    {
        if (store.Former is { } former && !names.IsChosen && names.ContentRoot is { Length: > 0 } root)
        {
            member.Checks.Set(
                ProductionCheck.LoginName,
                $"The application keeps its keys in {former.Name} too, and has no name of its own. Its name changes when either repository is removed, which can log users out, or let it accept the logins of another deployment with the same keys. Call SetApplicationName(@\"{root}\") to move to Swim, or SetApplicationName(\"{names.Default}\") to move away from it."
            );
        }

        _ = WatchKeysAsync(encryptor is not (null or NullXmlEncryptor));
    }

    /// <summary>Checks what depends on the options of the running member.</summary>
    public void MemberStarted()
    {
        if (member.Options is not { } options || member.IsTestHost)
        {
            return;
        }

        var isEncrypted = options.HasKeys && options.Encryption != SwimEncryption.Accepted;

        if (!isEncrypted && !member.Checks.IsDevelopment)
        {
            member.Checks.Set(
                ProductionCheck.LoginKeysOpen,
                "Any process on this machine can ask for the Data Protection keys, and then log in as any user, because the cluster does not require a key. Set Swim:KeysFile or Swim:Keys ('swim keygen' makes a key), with Encryption Preferred or Required."
            );
        }

        if (store.DirectoryName is { } directory && store.Former is null)
        {
            CheckUsersOf(directory, options.ClusterName);
        }
    }

    public void Dispose() => _users?.Dispose();

    private void CheckUsersOf(string directory, string cluster)
    {
        var deployment = $"the environment {environment?.ToLowerInvariant()} and the cluster {cluster}";
        _users = new DirectoryUsers(directory, names.Default, deployment, names.ContentRoot ?? "");
        _users.Note(usesName: names.Own == names.Default);

        // The note is written in any case, because the check of another deployment needs it.
        if (names.IsChosen || member.Checks.IsAcknowledged(ProductionCheck.LoginName.Id))
        {
            return;
        }

        var risk =
            $"uses the keys in {directory} under the same name, {names.Default}, so each accepts the logins of the other. Call SetApplicationName with another name in one of the two, which loses what it has protected.";

        if (_users.FindOtherDeployment() is { } note)
        {
            member.Checks.Set(
                ProductionCheck.LoginName,
                $"Another environment or cluster {risk} If the other one no longer exists, delete {note}."
            );
        }
        else if (
            member.View is { Phase: MemberPhase.Joined, Snapshot.Members.Count: 0 }
            && _users.HasOtherFolder()
        )
        {
            member.Checks.Set(
                ProductionCheck.LoginName,
                $"A program in another folder, which is no member of this cluster, {risk}"
            );
        }
    }

    /// <summary>Checks the keys after each change of the ring. The task never ends, and is garbage-collected with the ring.</summary>
    private async Task WatchKeysAsync(bool hasEncryptor)
    {
        while (true)
        {
            var changed = store.Replica.Changed;
            var keys = KeyRingEntry.ValidKeys(store.Replica.Entries).ToList();
            ReportFuture(keys.Find(FutureKeys.IsRefused));
            ReportPlain(
                hasEncryptor && store.Place is not null ? keys.Find(key => key.HasPlainSecret) : null
            );
            await changed.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
    }

    private void ReportFuture(KeyRingEntry? key)
    {
        if (key is null)
        {
            problems.Clear(FutureSubject);
            return;
        }

        problems.Report(
            FutureSubject,
            $"The Data Protection key {key.KeyId} is refused, because it claims to be made on {key.Date:u}. Check the clocks of all instances. If they are right, the key is forged: replace the key of the cluster, and call RevokeAllKeys."
        );
    }

    /// <summary>
    /// Warns of a key that is stored unencrypted, or clears the warning. This instance does not encrypt the key, because the instance that created
    /// the key would get it back after a restart, in a form that it cannot read.
    /// </summary>
    private void ReportPlain(KeyRingEntry? key) =>
        member.Checks.Set(
            ProductionCheck.LoginKeysPlain,
            key is null
                ? null
                : $"The Data Protection key {key.KeyId} is stored unencrypted in {store.Place}, because an instance without ProtectKeysWith has made it. Give all instances the same certificate or vault, and then revoke that key."
        );
}
