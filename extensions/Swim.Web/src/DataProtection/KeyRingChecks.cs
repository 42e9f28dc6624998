using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Finds the set-ups and keys that put logins at risk, although everything would work.</summary>
internal sealed class KeyRingChecks(
    IMemberContext member,
    KeyRingStore store,
    KeyRingProblems problems,
    ApplicationNames names
)
{
    private const string FutureSubject = "future key";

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
