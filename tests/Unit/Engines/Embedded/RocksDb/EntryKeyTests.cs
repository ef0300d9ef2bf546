using System.Buffers;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>An entry on disk can be found and read only with its id.</summary>
public sealed class EntryKeyTests
{
    private static readonly byte[] Value = [.. "a value of a session"u8];

    [Fact]
    public void The_id_decrypts_the_value()
    {
        Assert.Equal(Value, Key("id").Decrypt(Entry()));
        Assert.Empty(Key("id").Decrypt(Entry([])));
    }

    [Fact]
    public void Another_id_does_not() => Assert.Throws<RocksDbException>(() => Key("ie").Decrypt(Entry()));

    [Fact]
    public void Equal_values_are_different_on_disk() => Assert.NotEqual(Entry(), Entry());

    [Fact]
    public void No_two_writes_have_the_same_nonce()
    {
        HashSet<string> nonces = [];
        Thread[] writers = [.. Enumerable.Range(0, 2).Select(_ => new Thread(() =>
        {
            for (int i = 0; i < 1_000; i++)
            {
                string nonce = Convert.ToHexString(Entry().AsSpan(EntryHeader.Length, 12));
                lock (nonces)
                {
                    nonces.Add(nonce);
                }
            }
        }))];

        Array.ForEach(writers, writer => writer.Start());
        Array.ForEach(writers, writer => writer.Join());

        Assert.Equal(2_000, nonces.Count);
    }

    [Fact]
    public void A_changed_bit_is_damage_wherever_it_is()
    {
        byte[] entry = Entry();
        for (int bit = 0; bit < entry.Length * 8; bit++)
        {
            byte[] changed = [.. entry];
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Throws<RocksDbException>(() => Key("id").Decrypt(changed));
        }

        for (int length = 0; length < entry.Length; length++)
        {
            Assert.Throws<RocksDbException>(() => Key("id").Decrypt(entry.AsSpan(0, length)));
        }
    }

    private static byte[] Entry(byte[]? value = null)
    {
        value ??= Value;
        byte[] entry = new byte[EntryKey.EntryBytes(value.Length)];
        Key("id").Encrypt(new EntryHeader(1_790_000_000_000), new ReadOnlySequence<byte>(value), entry);
        return entry;
    }

    private static EntryKey Key(string id) => new(System.Text.Encoding.UTF8.GetBytes(id), new byte[EntryKey.DigestBytes]);
}
