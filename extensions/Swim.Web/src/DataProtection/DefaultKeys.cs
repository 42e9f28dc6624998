using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Internal;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Web.DataProtection;

/// <summary>
/// Copies keys into the key ring from the place that ASP.NET Core uses if an application sets no repository. All applications of a user share that
/// place, and only their names keep them apart. So the copied keys are only used to unprotect, and a revocation in that place does not affect the
/// ring's own keys.
/// </summary>
/// <param name="store">Gets the copies.</param>
/// <param name="formerName">The name that the application had without Swim; null if the name has not changed.</param>
/// <param name="encryptor">What protects the application's keys, if anything does.</param>
/// <param name="activator">Creates the decryptors that the keys name.</param>
/// <param name="logger">The log of the key ring.</param>
internal sealed class DefaultKeys(
    KeyRingStore store,
    string? formerName,
    IXmlEncryptor? encryptor,
    IActivator activator,
    ILogger logger
)
{
    /// <summary>The setting with which a platform such as Azure Container Apps provides the keys.</summary>
    public const string ReadOnlySetting = "ReadOnlyDataProtectionKeyDirectory";

    // The most keys that are imported. This is enough for 25 years, and leaves the ring room for its own keys.
    private const int MaxKeys = 100;

    /// <summary>
    /// Imports the keys if the application has asked for that, and otherwise tells a new key ring that they exist. A failure is only logged,
    /// because an application that never used these keys must still start.
    /// </summary>
    /// <param name="directory">The directory that ASP.NET Core would read; null if the user has no profile.</param>
    /// <param name="isRequested">Whether the application has called <c>ImportDefaultKeysToSwim</c>.</param>
    public void Import(string? directory, bool isRequested)
    {
        if (!isRequested && store.Replica.Entries.Length > 0)
        {
            return;
        }

        var place = directory ?? "the registry";

        try
        {
            var keys = MissingKeysIn(directory);

            if (isRequested)
            {
                Import(keys, place);
            }
            else if (keys.Count > 0)
            {
                KeyRingLog.DefaultKeysLeft(logger, keys.Count, place);
            }
        }
        catch (Exception exception)
        {
            KeyRingLog.DefaultKeysUnread(logger, place, KeyRingStore.ReasonOf(exception));
        }
    }

    private static IReadOnlyCollection<XElement> Read(string directory) =>
        Directory.Exists(directory)
            ? new FileSystemXmlRepository(new(directory), NullLoggerFactory.Instance).GetAllElements()
            : [];

    private static IReadOnlyCollection<XElement> ReadRegistry() =>
        OperatingSystem.IsWindows() && RegistryXmlRepository.DefaultRegistryKey is { } key
            ? new RegistryXmlRepository(key, NullLoggerFactory.Instance).GetAllElements()
            : [];

    private List<KeyRingEntry> MissingKeysIn(string? directory)
    {
        var elements = directory is null ? ReadRegistry() : Read(directory);
        var entries = elements.Select(KeyRingEntry.From).OfType<KeyRingEntry>().ToList();
        return KeyRingEntry
            .ValidKeys(entries)
            .OrderByDescending(key => key.Date)
            .Take(MaxKeys)
            .Where(key => !store.Replica.Covers(key))
            .ToList();
    }

    private void Import(List<KeyRingEntry> keys, string place)
    {
        var copies = keys.Select(key => Copy(key, place)).OfType<KeyRingEntry>().ToList();

        if (copies.Count > 0)
        {
            store.Add(copies);
            KeyRingLog.DefaultKeysTaken(logger, copies.Count, place);
        }
    }

    /// <summary>
    /// Returns the key in a form that all instances can read. On Windows, ASP.NET Core has encrypted it for this machine. The result is null if this machine
    /// cannot decrypt the key, because such a copy would take the place of the readable copy from another instance.
    /// </summary>
    private KeyRingEntry? Copy(KeyRingEntry key, string place)
    {
        var element = key.ToElement();

        try
        {
            KeyElements.Decrypt(element, DecryptorOf);
        }
        catch (Exception exception)
        {
            var reason =
                $"This machine cannot decrypt the key {key.KeyId} ({KeyRingStore.ReasonOf(exception)}).";
            KeyRingLog.DefaultKeysUnread(logger, place, reason);
            return null;
        }

        element.SetAttributeValue(KeyRingEntry.FormerNameAttribute, formerName);
        KeyElements.Retire(element);

        if (encryptor is not null)
        {
            KeyElements.Encrypt(element, encryptor);
        }

        return KeyRingEntry.From(element);
    }

    // A certificate works on each machine that has it, and the key may belong to another program. So such a key stays encrypted.
    private IXmlDecryptor? DecryptorOf(string type) =>
        type.StartsWith($"{typeof(EncryptedXmlDecryptor).FullName},", StringComparison.Ordinal)
            ? null
            : (IXmlDecryptor)activator.CreateInstance(typeof(IXmlDecryptor), type);
}

/// <summary>A marker that is in the container if the application has called <c>ImportDefaultKeysToSwim</c>.</summary>
internal sealed class DefaultKeysRequest;
