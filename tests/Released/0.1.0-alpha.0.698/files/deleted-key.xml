<?xml version="1.0" encoding="utf-8"?>
<key id="2af4bd86-cd90-4d49-bfa4-45ebf228be1d" version="1">
  <creationDate>2026-12-27T10:26:30.7030739Z</creationDate>
  <activationDate>2026-12-27T10:26:30.7030739Z</activationDate>
  <expirationDate>2027-03-27T10:26:30.703074Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>Wrpc5FyyYRjG6+nSge0yGQ6sSGHIdJgOotqbzzPYc5eOL1TR56Auf+Tw9SEizAoESaj8+mgs1v9j0TRr5uc3mg==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
