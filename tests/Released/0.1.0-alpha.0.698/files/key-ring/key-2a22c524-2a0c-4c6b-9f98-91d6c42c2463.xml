<?xml version="1.0" encoding="utf-8"?>
<key id="2a22c524-2a0c-4c6b-9f98-91d6c42c2463" version="1">
  <creationDate>2026-12-27T10:26:30.7160904Z</creationDate>
  <activationDate>2026-12-27T10:26:30.7160904Z</activationDate>
  <expirationDate>2027-03-27T10:26:30.7160904Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>5KWz08IXpRAoi2CA0TTZM/v851SVnuxT0QzhdZZKTs3+KkpHRquHev4dCMahPUJjhoUJAdt5fEk/H/vDkx3c5w==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
