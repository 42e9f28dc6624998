<?xml version="1.0" encoding="utf-8"?>
<key id="01390011-b96a-41c9-a597-c83d6f4f8c40" version="1">
  <creationDate>2026-12-27T10:26:30.6865914Z</creationDate>
  <activationDate>2026-12-27T10:26:30.6865914Z</activationDate>
  <expirationDate>2027-03-27T10:26:30.6865914Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>O/SQ4dQV6muxWTIWLkfRebb+vvg5ir7mpLZV0Mcn/h99EaQ81Tp+7K8VKU72NtqnqdjsWT7f4gZGlTPqX7VYbg==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
