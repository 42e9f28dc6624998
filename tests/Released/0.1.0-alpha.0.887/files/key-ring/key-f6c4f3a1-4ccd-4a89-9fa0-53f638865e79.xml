<key id="f6c4f3a1-4ccd-4a89-9fa0-53f638865e79" version="1">
  <creationDate>2026-12-29T11:22:59.937816Z</creationDate>
  <activationDate>2026-12-29T11:22:59.937816Z</activationDate>
  <expirationDate>2027-03-29T11:22:59.9378161Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>Y1FQXBwpL/3yp1hCnB0X18g/gDLEcUpRGPDAyvCTRJlefAml0Xoj6lqblD7f76Dh6AeXDO7zWK7nbEjvuAoBPQ==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
