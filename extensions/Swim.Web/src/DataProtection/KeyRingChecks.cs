using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Finds the set-ups and keys that put logins at risk, although everything would work.</summary>
internal sealed class KeyRingChecks(
    IMemberContext member,
    KeyRingStore store,
    KeyRingProblems problems,
    ApplicationNames names,
    Lazy<Deployment> deployment
) : IDisposable
{
    private const string FutureSubject = "future key";

    private DirectoryUsers? _users;

    // Null without a directory, and beside a second repository, where the application keeps the name that ASP.NET Core gives it.
    private DirectoryUsers? Users =>
        _users ??= store is { DirectoryName: { } directory, Former: null }
            ? new(directory, deployment.Value)
            : null;

    private string SharedNameRisk =>
        $"uses the keys in {store.DirectoryName} under the same application name, {names.Default}, so each would accept the logins of the other.";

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

    /// <summary>Returns the problem that prevents startup if another deployment owns the key directory; otherwise null.</summary>
    public string? FindOtherDeployment(SwimNodeOptions options) =>
        !names.IsChosen
        && !options.Acknowledges(ProductionCheck.LoginName)
        && Users?.FindOwner() is Owner.Other or Owner.Unclear
            ? $"""
                {ProductionCheck.LoginName.Id}: Another deployment {SharedNameRisk}
                One of the two needs its own directory, or its own name from AddDataProtection().SetApplicationName. That one loses what it has protected so far.
                If the other deployment is an earlier set-up of this one, or no longer uses these keys, delete {Users.OwnersNote}.
                """
            : null;

    /// <summary>Records this deployment as the owner of its key directory, and keeps that record current while the cluster changes its keys.</summary>
    public void ClaimDirectory()
    {
        if (Users is not { } users)
        {
            return;
        }

        if (names.Own != names.Default)
        {
            using var underDefaultName = new DirectoryUsers(
                store.DirectoryName!,
                deployment.Value with
                {
                    Application = names.Default,
                }
            );
            underDefaultName.Release();
        }

        // A name that the user has chosen says that an unclear owner is this deployment.
        var owner = users.FindOwner();

        if (owner is Owner.Same or Owner.None || (owner == Owner.Unclear && names.IsChosen))
        {
            users.Claim();
            store.Synced = FollowKeys;
        }

        void FollowKeys()
        {
            if (
                member.Cluster?.Keys.Uses.Where(key => key.IsInstalled).Select(key => key.Id).ToList()
                is [_, ..] ids
            )
            {
                users.Follow(ids);
            }
        }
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

        // This is only a warning, because the other folder may be the previous release of a deployment with one instance.
        if (
            !names.IsChosen
            && member.View is { Phase: MemberPhase.Joined, Snapshot.Members.Count: 0 }
            && Users?.HasOtherFolder() == true
        )
        {
            member.Checks.Set(
                ProductionCheck.LoginName,
                $"A program in another folder, which is no member of this cluster, {SharedNameRisk} Call SetApplicationName with another name in one of the two, which loses what it has protected."
            );
        }
    }

    public void Dispose() => _users?.Dispose();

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
