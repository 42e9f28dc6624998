<key id="8f1e21a2-8edc-465c-b8bb-4cebc27674a6" version="1">
  <creationDate>2026-12-29T11:22:59.8871816Z</creationDate>
  <activationDate>2026-12-29T11:22:59.8871816Z</activationDate>
  <expirationDate>2027-03-29T11:22:59.8871816Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>k5nWNGmDr8Q1PUJBxrtBr1HLJ4rRlbSGOe+ovkimkEc1eTz2Nn3dQz+gDpXBFu9okWCX+S4q0o74xpDtwZME3Q==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
