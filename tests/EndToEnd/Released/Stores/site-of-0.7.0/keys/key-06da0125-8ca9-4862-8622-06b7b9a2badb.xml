<?xml version="1.0" encoding="utf-8"?>
<key id="06da0125-8ca9-4862-8622-06b7b9a2badb" version="1">
  <creationDate>2027-01-08T19:46:09.8912403Z</creationDate>
  <activationDate>2027-01-08T19:46:09.8912403Z</activationDate>
  <expirationDate>2027-04-08T19:46:09.8912403Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=11.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>myWYC1jzR1Rc1Lmca/En0zDMn2aDibtIyJBz7hPT8zyKde3W+WT50kTumXmrysAafd66qCLhF91TpaEro37Ahg==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>