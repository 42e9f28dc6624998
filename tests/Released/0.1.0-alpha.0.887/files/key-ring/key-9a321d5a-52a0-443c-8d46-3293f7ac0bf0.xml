<key id="9a321d5a-52a0-443c-8d46-3293f7ac0bf0" version="1">
  <creationDate>2026-12-29T11:22:59.9853922Z</creationDate>
  <activationDate>2026-12-29T11:22:59.9853922Z</activationDate>
  <expirationDate>2027-03-29T11:22:59.9853923Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>w8Im12mEZsCpmKBzolku3A2kI+UKSEyzyJJc6Oie2pOjjTBcjPWOreT4rw16PYuQ2Ft6FTo3h5N3w51shsL0WA==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
