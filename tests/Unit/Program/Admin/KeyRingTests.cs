using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Tests.Redis;
using Microsoft.AspNetCore.DataProtection;
using Xunit;

namespace Holdfast.Tests.Admin;

/// <summary>The keys are those that ASP.NET Core writes.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class KeyRingTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(3, 40)] // in pages
    public async Task The_status_warns_while_the_ring_has_a_plain_key(int database, int encryptedKeys)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SELECT 1", "SET DataProtection-Keys <masterKey", $"SELECT {database}");
        await client.AskAsync([
            "RPUSH",
            "DataProtection-Keys",
            CreateKey(encrypts: false),
            .. Enumerable.Repeat(CreateKey(encrypts: true), encryptedKeys),
        ]);

        await Eventually.TrueAsync(() => SaysAsync($"DataProtection-Keys in database {database}"), "the warning");

        await client.AskAsync("LPOP", "DataProtection-Keys");
        await Eventually.TrueAsync(async () => !await SaysAsync("DataProtection-Keys"), "the end of the warning");

        async Task<bool> SaysAsync(string text) => (await server.ReadStatusAsync()).Contains(text, StringComparison.Ordinal);
    }

    private static string CreateKey(bool encrypts)
    {
        using TemporaryFolder folder = new();
        using var secret = RSA.Create(2048);
        using var certificate = new CertificateRequest(
            "CN=ring",
            secret,
            HashAlgorithmName.SHA256,
            RSASignaturePadding.Pkcs1
        ).CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        DirectoryInfo ring = new(folder.Path);
        (encrypts ? DataProtectionProvider.Create(ring, certificate) : DataProtectionProvider.Create(ring))
            .CreateProtector("cookies")
            .Protect("a login");
        return File.ReadAllText(ring.GetFiles().Single().FullName);
    }
}
