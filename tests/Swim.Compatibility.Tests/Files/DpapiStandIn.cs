using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;

namespace Swim.Compatibility.Tests.Files;

/// <summary>Writes the XML of <see cref="DpapiXmlEncryptor"/> with a value that is only encoded, because only one Windows user could decrypt a real value.</summary>
internal sealed class DpapiStandIn : IXmlEncryptor, IXmlDecryptor
{
    public EncryptedXmlInfo Encrypt(XElement plaintextElement) =>
        new(
            new XElement(
                "encryptedKey",
                new XComment(" This key is encrypted with Windows DPAPI. "),
                new XElement("value", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{plaintextElement}")))
            ),
            typeof(DpapiXmlDecryptor)
        );

    public XElement Decrypt(XElement encryptedElement) =>
        XElement.Parse(
            Encoding.UTF8.GetString(Convert.FromBase64String(encryptedElement.Element("value")!.Value))
        );
}
