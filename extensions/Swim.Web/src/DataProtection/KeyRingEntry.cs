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

    /// <summary>Records that a key was deleted, so that an instance that missed the deletion cannot bring the key back.</summary>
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

    /// <summary>
    /// The deepest XML nesting that an entry may have; a key has about ten levels. The limit exists because other repositories indent each level, so
    /// a deep element would take far more space than its length.
    /// </summary>
    public const int MaxDepth = 32;

    /// <summary>The name of the XML attribute that holds a key's <see cref="FormerName"/>.</summary>
    public const string FormerNameAttribute = "swimFormerName";

    private KeyRingEntry(EntryKind kind, string name, string xml)
    {
        Kind = kind;
        Name = name;
        Xml = xml;
    }

    public EntryKind Kind { get; }

    /// <summary>The entry's name in the ring. For keys and revocations, <c>PersistKeysToFileSystem</c> uses the same name for the file.</summary>
    public string Name { get; }

    public string Xml { get; }

    /// <summary>The key that the entry is, revokes or deletes; null if it is about no single key.</summary>
    public Guid? KeyId { get; private init; }

    /// <summary>The creation date of a key, or the date before which all keys are revoked.</summary>
    public DateTimeOffset Date { get; private init; }

    /// <summary>The application name under which a key was used before it came into the ring, if that is known.</summary>
    public string? FormerName { get; private init; }

    /// <summary>Whether the entry is a key whose secret no certificate or vault protects.</summary>
    public bool HasPlainSecret { get; private init; }

    public static string NameOfKey(Guid id) => $"key-{id:D}";

    public static string NameOfRevocation(Guid id) => $"revocation-{id:D}";

    public static string NameOfDeletion(Guid id) => $"deletion-{id:D}";

    public static KeyRingEntry DeletionOf(Guid id) =>
        new(EntryKind.Deletion, NameOfDeletion(id), $"<deletion id=\"{id:D}\" />") { KeyId = id };

    public static KeyRingEntry RevocationOf(Guid id, DateTimeOffset date) =>
        From(
            new XElement(
                "revocation",
                new XAttribute("version", 1),
                new XElement("revocationDate", date),
                new XElement("key", new XAttribute("id", id))
            )
        )!;

    /// <summary>Reads the text of an element; null if it is malformed, too long or too deep, or lacks a part that Data Protection needs.</summary>
    public static KeyRingEntry? Parse(string? text)
    {
        try
        {
            if (text is null || text.Length > MaxLength || IsTooDeep(text))
            {
                return null;
            }

            // The white space stays, because the name of an unknown element is the hash of this text at every release.
            var whole = XElement.Parse(text, LoadOptions.PreserveWhitespace);
            var xml = whole.ToString(SaveOptions.DisableFormatting);
            return xml.Length > MaxLength ? null : Read(XElement.Parse(xml), xml);
        }
        catch (Exception exception) when (exception is XmlException or ArgumentException)
        {
            // The reader accepts some names that the writer refuses, such as one with the prefix xmlns.
            return null;
        }
    }

    /// <summary>Reads an element; null where <see cref="Parse"/> refuses its text.</summary>
    public static KeyRingEntry? From(XElement element)
    {
        try
        {
            return Parse(element.ToString(SaveOptions.DisableFormatting));
        }
        catch (Exception exception) when (exception is XmlException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Returns the keys among the entries that no other entry revokes.</summary>
    public static IEnumerable<KeyRingEntry> ValidKeys(IReadOnlyCollection<KeyRingEntry> entries)
    {
        var revoked = entries
            .Where(one => one.Kind == EntryKind.Revocation)
            .Select(one => one.KeyId)
            .ToHashSet();
        var earliest = RevokedBefore(entries);
        return entries.Where(one =>
            one.Kind == EntryKind.Key && one.Date >= earliest && !revoked.Contains(one.KeyId)
        );
    }

    /// <summary>Returns the date before which all keys are revoked; the earliest possible date if no entry revokes all keys.</summary>
    public static DateTimeOffset RevokedBefore(IEnumerable<KeyRingEntry> entries) =>
        entries
            .Where(one => one.Kind == EntryKind.RevocationOfAll)
            .Select(one => one.Date)
            .DefaultIfEmpty()
            .Max();

    public static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));

    public XElement ToElement() => XElement.Parse(Xml);

    /// <exception cref="XmlException">The text is malformed or has a DTD, which XElement.Parse would accept.</exception>
    private static bool IsTooDeep(string text)
    {
        using var reader = XmlReader.Create(new StringReader(text));

        while (reader.Read())
        {
            if (reader.Depth > MaxDepth)
            {
                return true;
            }
        }

        return false;
    }

    private static KeyRingEntry? Read(XElement element, string xml) =>
        element.Name == "key" ? ReadKey(element, xml)
        : element.Name == "revocation" ? ReadRevocation(element, xml)
        : element.Name == "deletion" ? ReadDeletion(element)
        : new KeyRingEntry(EntryKind.Other, $"element-{HashOf(xml)}", xml);

    private static KeyRingEntry? ReadKey(XElement key, string xml) =>
        IdOf(key) is { } id
        && DateOf(key, "creationDate") is { } created
        && DateOf(key, "activationDate") is not null
        && DateOf(key, "expirationDate") is not null
            ? new KeyRingEntry(EntryKind.Key, NameOfKey(id), xml)
            {
                KeyId = id,
                Date = created,
                FormerName = key.Attribute(FormerNameAttribute)?.Value,
                HasPlainSecret = KeyElements.PlainSecretsOf(key).Any(),
            }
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
