using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;

namespace Swim.Web.DataProtection;

/// <summary>
/// Encrypts the secrets of keys for this machine's disk. The keys in memory stay as they are, because the other instances could not decrypt that form.
/// </summary>
internal sealed class DiskProtection(IXmlEncryptor encryptor, IXmlDecryptor decryptor)
{
    // Marks a key that this class has encrypted, unlike a key that the application has encrypted for all instances.
    private const string Mark = "swimProtectedOnDisk";

    public static bool IsProtected(XElement element) => element.Attribute(Mark) is not null;

    /// <summary>Returns the text of an entry's file.</summary>
    public string Protect(KeyRingEntry entry)
    {
        if (!entry.HasPlainSecret)
        {
            return entry.Xml;
        }

        var key = entry.ToElement();
        KeyElements.Encrypt(key, encryptor);
        key.SetAttributeValue(Mark, true);
        return key.ToString(SaveOptions.DisableFormatting);
    }

    /// <summary>Returns the key of a protected file; null if this user cannot decrypt it, as after a move to another machine.</summary>
    public KeyRingEntry? Unprotect(XElement key)
    {
        try
        {
            KeyElements.Decrypt(key, _ => decryptor);
            key.SetAttributeValue(Mark, null);
            return KeyRingEntry.From(key);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
