using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;

namespace Swim.Web.Tests.DataProtection;

/// <summary>Stands in for DPAPI: it encrypts keys with a secret that only this object has.</summary>
internal sealed class Machine : IXmlEncryptor, IXmlDecryptor
{
    private readonly IDataProtector _secret = new EphemeralDataProtectionProvider().CreateProtector("disk");

    public EncryptedXmlInfo Encrypt(XElement plaintextElement) =>
        new(new XElement("value", _secret.Protect($"{plaintextElement}")), typeof(Decryptor));

    public XElement Decrypt(XElement encryptedElement) =>
        XElement.Parse(_secret.Unprotect(encryptedElement.Value));

    /// <summary>The class that a key names. It decrypts with the machine in the application's container.</summary>
    internal sealed class Decryptor(IServiceProvider services) : IXmlDecryptor
    {
        public XElement Decrypt(XElement encryptedElement) =>
            services.GetRequiredService<Machine>().Decrypt(encryptedElement);
    }
}
