<key id="cbde9263-2be2-4d47-b5e6-82086f7fa584" version="1">
  <creationDate>2026-12-29T11:22:59.9599365Z</creationDate>
  <activationDate>2026-12-29T11:22:59.9599365Z</activationDate>
  <expirationDate>2027-03-29T11:22:59.9599366Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>ZRvkAy9PDFO3ESqByHB4wHJj/58IFdh4u68vzDNcLiahkfcN6UFMmUnwrtyYX6+zgaLAIVGuB0kbgDVkHT/4lQ==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
