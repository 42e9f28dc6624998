<?xml version="1.0" encoding="utf-8"?>
<key id="555d1786-4102-46d7-8097-3520f51970b8" version="1">
  <creationDate>2026-12-27T10:26:30.6011518Z</creationDate>
  <activationDate>2026-12-27T10:26:30.6011518Z</activationDate>
  <expirationDate>2027-03-27T10:26:30.6011518Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>DC6VKXCxCep8LRV1FZGuPZomVHEbYimRyHpszmWic5vXUzZepCs3BZDlasgCme1gmhn2TYUQa6N4K0By56sbIA==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
