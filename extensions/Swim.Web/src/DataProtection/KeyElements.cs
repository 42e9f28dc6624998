using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;

namespace Swim.Web.DataProtection;

/// <summary>Edits the XML of a key, in the format that ASP.NET Core documents.</summary>
internal static class KeyElements
{
    private static readonly XNamespace Schema = "http://schemas.asp.net/2015/03/dataProtection";

    public static IEnumerable<XElement> PlainSecretsOf(XElement key) =>
        key.Descendants().Where(one => one.Attribute(Schema + "requiresEncryption")?.Value == "true");

    /// <summary>Changes the dates of a key so that the key still unprotects data, but no release chooses it to protect new data.</summary>
    public static void Retire(XElement key)
    {
        // The day allows for an instance whose clock is behind.
        var yesterday = DateTimeOffset.UtcNow.AddDays(-1);
        key.SetElementValue("activationDate", DateTimeOffset.UnixEpoch);

        if ((DateTimeOffset?)key.Element("expirationDate") > yesterday)
        {
            key.SetElementValue("expirationDate", yesterday);
        }
    }

    public static void Encrypt(XElement key, IXmlEncryptor encryptor)
    {
        foreach (var secret in PlainSecretsOf(key).ToList())
        {
            var encrypted = encryptor.Encrypt(new XElement(secret));
            var decryptor = new XAttribute("decryptorType", encrypted.DecryptorType.AssemblyQualifiedName!);
            secret.ReplaceWith(
                new XElement(Schema + "encryptedSecret", decryptor, encrypted.EncryptedElement)
            );
        }
    }

    /// <param name="key">The key, whose secrets are replaced.</param>
    /// <param name="decryptorOf">Returns the decryptor with the given type name, or null to leave that secret encrypted.</param>
    public static void Decrypt(XElement key, Func<string, IXmlDecryptor?> decryptorOf)
    {
        foreach (var secret in key.Descendants(Schema + "encryptedSecret").ToList())
        {
            if (decryptorOf($"{secret.Attribute("decryptorType")?.Value}") is { } decryptor)
            {
                secret.ReplaceWith(secret.Elements().Select(decryptor.Decrypt).ToList());
            }
        }
    }
}
