using System.Xml.Linq;

namespace Swim.Web.DataProtection;

/// <summary>
/// The rules for keys whose creation date is in the future, and which would therefore survive <c>RevokeAllKeys</c>. The ring keeps and shares such a
/// key, because an unknown key could not be revoked. The clock is the system's, as in Data Protection.
/// </summary>
internal static class FutureKeys
{
    // How far in the future a creation date may be before the key is refused. A machine whose time zone is wrong stays within this limit.
    private static readonly TimeSpan MaxLead = TimeSpan.FromDays(1);

    public static bool IsRefused(DateTimeOffset created) => created > DateTimeOffset.UtcNow + MaxLead;

    public static bool IsRefused(KeyRingEntry entry) => entry.Kind == EntryKind.Key && IsRefused(entry.Date);

    /// <summary>
    /// Returns an entry's XML for the key manager. A refused key is shown as expired instead of hidden, so that the application can revoke or delete
    /// the key.
    /// </summary>
    public static XElement Show(KeyRingEntry entry)
    {
        var element = entry.ToElement();

        if (IsRefused(entry))
        {
            KeyElements.Retire(element);
        }

        return element;
    }

    /// <summary>Returns a revocation by id for each valid key whose creation date is in the future, by however little.</summary>
    public static IEnumerable<KeyRingEntry> RevocationsOf(KeyRingEntry[] entries)
    {
        var now = DateTimeOffset.UtcNow;
        return KeyRingEntry
            .ValidKeys(entries)
            .Where(key => key.Date > now)
            .Select(key => KeyRingEntry.RevocationOf(key.KeyId!.Value, now));
    }
}
