using System.Xml.Linq;

namespace Swim.Web.DataProtection;

/// <summary>
/// The rules for keys that claim to be made in the future, and so would survive <c>RevokeAllKeys</c>. The ring keeps and passes on such a key,
/// because it could not revoke one that it does not know. The clock is that of the system, as in Data Protection.
/// </summary>
internal static class FutureKeys
{
    // A machine whose time zone is wrong stays within this.
    private static readonly TimeSpan MaxLead = TimeSpan.FromDays(1);

    public static bool IsRefused(DateTimeOffset created) => created > DateTimeOffset.UtcNow + MaxLead;

    public static bool IsRefused(KeyRingEntry entry) => entry.Kind == EntryKind.Key && IsRefused(entry.Date);

    /// <summary>The element that the key manager gets. It lists a refused key, so that the application can revoke or delete it.</summary>
    public static XElement Show(KeyRingEntry entry)
    {
        var element = entry.ToElement();

        if (IsRefused(entry))
        {
            KeyElements.Retire(element);
        }

        return element;
    }

    /// <summary>Revokes by its id each key that exists before its own date, however small its lead is.</summary>
    public static IEnumerable<KeyRingEntry> RevocationsOf(KeyRingEntry[] entries)
    {
        var now = DateTimeOffset.UtcNow;
        return KeyRingEntry
            .ValidKeys(entries)
            .Where(key => key.Date > now)
            .Select(key => KeyRingEntry.RevocationOf(key.KeyId!.Value, now));
    }
}
