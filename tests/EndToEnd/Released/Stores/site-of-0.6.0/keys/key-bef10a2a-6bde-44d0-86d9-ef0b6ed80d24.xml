<?xml version="1.0" encoding="utf-8"?>
<key id="bef10a2a-6bde-44d0-86d9-ef0b6ed80d24" version="1">
  <creationDate>2027-01-04T21:47:37.394809Z</creationDate>
  <activationDate>2027-01-04T21:47:37.394809Z</activationDate>
  <expirationDate>2027-04-04T21:47:37.394809Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>BmLhTkeIq4sxdR7CRGShFtAUwCHt+HEehGedOh4HGn/53NGpzZ84cx3Azyz2PwxyDoM8CzKkfjU5n6am2d5FYQ==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>