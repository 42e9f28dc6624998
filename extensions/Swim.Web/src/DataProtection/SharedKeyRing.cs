using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;

namespace Swim.Web.DataProtection;

/// <summary>
/// Gives protectors the current keys of the replica, which is this instance's copy of the key ring.
/// <para>
/// This class looks keys up itself, because ASP.NET Core's provider caches its ring for a day, and rereads the ring for an unknown key only in the
/// first two minutes. That provider, called the chooser, still chooses the default key and creates new keys. The chooser is replaced only when its
/// default key is revoked or deleted. If it were replaced at every change, two instances that cannot decrypt each other's keys would answer each new
/// key with another.
/// </para>
/// </summary>
/// <param name="manager">Reads the keys from the repository.</param>
/// <param name="createChooser">Creates one of ASP.NET Core's providers, with an empty cache.</param>
/// <param name="replica">The replica behind the repository.</param>
/// <param name="waits">Waits for other instances.</param>
/// <param name="problems">Gets the keys that cannot be decrypted.</param>
internal sealed class SharedKeyRing(
    IKeyManager manager,
    Func<IKeyRingProvider> createChooser,
    KeyRingReplica replica,
    KeyRingWaits waits,
    KeyRingProblems problems
) : IKeyRingProvider
{
    private readonly Lock _reading = new();
    private readonly Lock _choosing = new();
    private volatile KeyTable _table = new(Version: -1, []);
    private volatile DefaultChoice? _choice;

    public IKeyRing GetCurrentKeyRing() => new Operation(this);

    private Dictionary<Guid, CachedKey> CurrentKeys()
    {
        if (_table.Version != replica.Version)
        {
            lock (_reading)
            {
                var version = replica.Version;

                if (_table.Version != version)
                {
                    _table = new KeyTable(version, ReadKeys(_table.Keys));
                }
            }
        }

        return _table.Keys;
    }

    private Dictionary<Guid, CachedKey> ReadKeys(Dictionary<Guid, CachedKey> before)
    {
        // Encryptors are kept, because decrypting a key may take a request to a vault.
        var keys = manager
            .GetAllKeys()
            .ToDictionary(
                key => key.KeyId,
                key => new CachedKey(key) { Encryptor = before.GetValueOrDefault(key.KeyId)?.Encryptor }
            );

        foreach (var id in before.Keys.Where(id => keys.GetValueOrDefault(id)?.Key.IsRevoked != false))
        {
            problems.Clear($"{id}");
        }

        return keys;
    }

    private IKeyRing ChooseDefault()
    {
        if (UsableChoice() is { } choice)
        {
            return choice;
        }

        // Without this wait, each start would add a key, although the other instances already have a key.
        waits.ForFirstExchange();

        lock (_choosing)
        {
            if (UsableChoice() is { } chosenMeanwhile)
            {
                return chosenMeanwhile;
            }

            var chooser = createChooser();
            var ring = chooser.GetCurrentKeyRing();
            _choice = new DefaultChoice(chooser, ring);
            return ring;
        }
    }

    private IKeyRing? UsableChoice()
    {
        // A chooser whose key is revoked is not asked again, because that chooser and its replacement would each create a new key.
        if (_choice is not { } choice || !IsUsable(choice.Ring))
        {
            return null;
        }

        var ring = choice.Chooser.GetCurrentKeyRing();

        if (ring != choice.Ring)
        {
            Interlocked.CompareExchange(ref _choice, choice with { Ring = ring }, choice);
        }

        return IsUsable(ring) ? ring : null;
    }

    private bool IsUsable(IKeyRing ring) =>
        CurrentKeys().GetValueOrDefault(ring.DefaultKeyId) is { Key.IsRevoked: false };

    private IAuthenticatedEncryptor? Find(Guid id, out bool isRevoked)
    {
        if (!CurrentKeys().TryGetValue(id, out var cached))
        {
            waits.ForKey(id);
            cached = CurrentKeys().GetValueOrDefault(id);
        }

        isRevoked = cached?.Key.IsRevoked == true;
        return cached is null || FutureKeys.IsRefused(cached.Key.CreationDate)
            ? null
            : cached.Encryptor ?? Decrypt(cached);
    }

    private IAuthenticatedEncryptor? Decrypt(CachedKey cached)
    {
        var id = cached.Key.KeyId;

        try
        {
            lock (cached)
            {
                cached.Encryptor ??= cached.Key.CreateEncryptor();
            }

            problems.Clear($"{id}");
            return cached.Encryptor;
        }
        catch (Exception) when (!cached.Key.IsRevoked)
        {
            problems.Report(
                $"{id}",
                $"The Data Protection key {id} cannot be decrypted here, so this instance rejects the logins that use it. Give all instances the same certificate or vault in ProtectKeysWith. If a call to the vault has failed, restart this instance, because ASP.NET Core does not try that key again."
            );
            throw;
        }
    }

    private sealed record DefaultChoice(IKeyRingProvider Chooser, IKeyRing Ring);

    private sealed record KeyTable(int Version, Dictionary<Guid, CachedKey> Keys);

    private sealed class CachedKey(IKey key)
    {
        public IKey Key => key;

        public IAuthenticatedEncryptor? Encryptor { get; set; }
    }

    /// <summary>The ring of one operation. It chooses the default key once, so that the id and the encryptor belong together.</summary>
    private sealed class Operation(SharedKeyRing ring) : IKeyRing
    {
        public IAuthenticatedEncryptor? DefaultAuthenticatedEncryptor => Choice.DefaultAuthenticatedEncryptor;

        public Guid DefaultKeyId => Choice.DefaultKeyId;

        private IKeyRing Choice => field ??= ring.ChooseDefault();

        public IAuthenticatedEncryptor? GetAuthenticatedEncryptorByKeyId(Guid keyId, out bool isRevoked) =>
            ring.Find(keyId, out isRevoked);
    }
}
