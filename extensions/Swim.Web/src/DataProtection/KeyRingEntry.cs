using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Xml;
using System.Xml.Linq;

namespace Swim.Web.DataProtection;

internal enum EntryKind
{
    Key,
    Revocation,
    RevocationOfAll,

    /// <summary>Records that a key was deleted, so that an instance that was away cannot bring it back.</summary>
    Deletion,

    /// <summary>An element that Data Protection does not know today. It is shared unchanged.</summary>
    Other,
}

/// <summary>
/// One immutable element of a key ring. Its name is derived from its content, so all instances agree on it, and no sender can choose a
/// file name. This is no record, because the generated ToString of a record would print the key.
/// </summary>
internal sealed class KeyRingEntry
{
    public const int MaxLength = 64 * 1024;

    private KeyRingEntry(EntryKind kind, string name, string xml)
    {
        Kind = kind;
        Name = name;
        Xml = xml;
    }

    public EntryKind Kind { get; }

    /// <summary>For keys and revocations, this is also the file name that <c>PersistKeysToFileSystem</c> uses.</summary>
    public string Name { get; }

    public string Xml { get; }

    /// <summary>The key that the entry is, revokes or deletes; null if it is about no single key.</summary>
    public Guid? KeyId { get; private init; }

    /// <summary>The creation date of a key, or the date before which all keys are revoked.</summary>
    public DateTimeOffset Date { get; private init; }

    public static string NameOfKey(Guid id) => $"key-{id:D}";

    public static string NameOfRevocation(Guid id) => $"revocation-{id:D}";

    public static string NameOfDeletion(Guid id) => $"deletion-{id:D}";

    public static KeyRingEntry DeletionOf(Guid id) =>
        new(EntryKind.Deletion, NameOfDeletion(id), $"<deletion id=\"{id:D}\" />") { KeyId = id };

    /// <summary>Reads the text of an element; null if it is malformed or too long.</summary>
    public static KeyRingEntry? Parse(string? xml)
    {
        if (xml is null || xml.Length > MaxLength)
        {
            return null;
        }

        try
        {
            // Unlike XElement.Parse, this reader refuses a DTD.
            using var reader = XmlReader.Create(new StringReader(xml));
            return From(XElement.Load(reader));
        }
        catch (Exception exception) when (exception is XmlException or ArgumentException)
        {
            // The reader accepts some names that the writer refuses, such as one with the prefix xmlns.
            return null;
        }
    }

    /// <summary>Reads an element; null if it is too long, or lacks a part that Data Protection needs.</summary>
    public static KeyRingEntry? From(XElement element)
    {
        var xml = element.ToString(SaveOptions.DisableFormatting);

        return xml.Length > MaxLength ? null
            : element.Name == "key" ? ReadKey(element, xml)
            : element.Name == "revocation" ? ReadRevocation(element, xml)
            : element.Name == "deletion" ? ReadDeletion(element)
            : new KeyRingEntry(EntryKind.Other, $"element-{HashOf(xml)}", xml);
    }

    public static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));

    public XElement ToElement() => XElement.Parse(Xml);

    private static KeyRingEntry? ReadKey(XElement key, string xml) =>
        IdOf(key) is { } id
        && DateOf(key, "creationDate") is { } created
        && DateOf(key, "activationDate") is not null
        && DateOf(key, "expirationDate") is not null
            ? new KeyRingEntry(EntryKind.Key, NameOfKey(id), xml) { KeyId = id, Date = created }
            : null;

    private static KeyRingEntry? ReadRevocation(XElement revocation, string xml)
    {
        var key = revocation.Element("key");

        if (IdOf(key) is { } id)
        {
            return new KeyRingEntry(EntryKind.Revocation, NameOfRevocation(id), xml) { KeyId = id };
        }

        if (key?.Attribute("id")?.Value != "*" || DateOf(revocation, "revocationDate") is not { } date)
        {
            return null;
        }

        var stamp = date.UtcDateTime.ToString("yyyyMMddTHHmmssFFFFFFFZ", CultureInfo.InvariantCulture);
        return new KeyRingEntry(EntryKind.RevocationOfAll, $"revocation-{stamp}", xml) { Date = date };
    }

    private static KeyRingEntry? ReadDeletion(XElement deletion) =>
        IdOf(deletion) is { } id ? DeletionOf(id) : null;

    private static Guid? IdOf(XElement? element) =>
        Guid.TryParse(element?.Attribute("id")?.Value, out var id) ? id : null;

    private static DateTimeOffset? DateOf(XElement parent, string name)
    {
        try
        {
            return (DateTimeOffset?)parent.Element(name);
        }
        catch (Exception exception) when (exception is FormatException or ArgumentOutOfRangeException)
        {
            return null;
        }
    }
}
