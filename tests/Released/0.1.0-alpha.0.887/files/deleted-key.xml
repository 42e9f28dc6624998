<key id="2b5bb466-5c38-49b7-9ac6-b706917eb43b" version="1">
  <creationDate>2026-12-29T11:22:59.9730993Z</creationDate>
  <activationDate>2026-12-29T11:22:59.9730993Z</activationDate>
  <expirationDate>2027-03-29T11:22:59.9730994Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>5nrMu+84eQR7xe89k0oFjDn/eQy2SsRO3nbEJQx9lrUyUO8rq8E1v+uexIMwe2hIkpl/XfGl4JQyNP3YztOMkQ==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>
