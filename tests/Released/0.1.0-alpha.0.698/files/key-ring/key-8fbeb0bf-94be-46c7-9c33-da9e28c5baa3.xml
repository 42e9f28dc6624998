<?xml version="1.0" encoding="utf-8"?>
<key id="8fbeb0bf-94be-46c7-9c33-da9e28c5baa3" version="1">
  <creationDate>2026-12-27T10:26:30.658826Z</creationDate>
  <activationDate>2026-12-27T10:26:30.658826Z</activationDate>
  <expirationDate>2027-03-27T10:26:30.6588261Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>WNYSjenkYqmqhLZ1CUmmoEcbn1KXgNfRaTWc9KLZU1YvtslxngEz3X3SojlRPnBRgDp74nVhqI0QvxjlyVszYg==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
