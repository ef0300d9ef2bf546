using System.Runtime.Intrinsics.X86;
using Xunit;

namespace Holdfast.Storage.Sealing.Tests;

/// <summary>A store must open on every processor, whichever cipher has sealed it.</summary>
public sealed class CipherTests
{
    [Fact]
    public void A_processor_with_AES_gets_libsodium()
    {
        Assert.SkipUnless(Aes.IsSupported && Avx.IsSupported, "this processor has no AES instructions of x86");

        Assert.IsType<SodiumCipher>(Cipher.Fastest);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1_024)]
    [InlineData(100_003)]
    public void Both_ciphers_give_the_same_bytes_and_refuse_a_changed_header(int length)
    {
        Random random = new(TestRun.Seed);
        var (id, nonce, header, plain) = (Draw(40), Draw(12), Draw(9), Draw(length));
        List<byte[]> results = [];
        foreach (var cipher in new[] { Cipher.Fastest, new PlatformCipher() })
        {
            var (digest, text, tag, opened) = (new byte[64], plain.ToArray(), new byte[16], new byte[length]);
            var shortDigest = new byte[32];
            cipher.Hash256(plain, shortDigest);
            cipher.Hash(id, digest);
            cipher.Encrypt(digest.AsSpan(32), nonce, header, text, tag);

            Assert.True(cipher.TryDecrypt(digest.AsSpan(32), nonce, header, text, tag, opened));
            Assert.Equal(plain, opened);
            Assert.False(cipher.TryDecrypt(digest.AsSpan(32), nonce, header.AsSpan(1), text, tag, opened));
            results.Add([.. shortDigest, .. digest, .. text, .. tag]);
        }

        Assert.Equal(results[0], results[1]);

        byte[] Draw(int count) => [.. Enumerable.Range(0, count).Select(_ => (byte)random.Next(256))];
    }
}
