using Xunit;
using static System.BitConverter;

namespace Holdfast.Storage.Sealing.Tests;

public sealed class EditedEntryTests
{
    private static readonly EntryHeader s_header = new(ExpiresAtMs: 5, EntryKind.Set);

    private readonly byte[] _digest = new byte[64];

    private EntrySeal Seal => EntrySeal.Of("id"u8, _digest);

    [Fact]
    public void Any_series_of_edits_opens_as_its_last_value()
    {
        Random random = new(TestRun.Seed);
        var value = random.GetItems<byte>([0, 1], 10_000); // two letters make the ends of a stretch ambiguous
        var entry = Whole(value);
        for (var step = 0; step < 300; step++)
        {
            var start = random.Next(4, value.Length + 1);
            var end = Math.Min(value.Length, start + random.Next(20));
            byte[] next = [(byte)step, .. value[1..start], .. random.GetItems<byte>([0, 1], random.Next(20)), .. value[end..]];
            var edited = Edit(entry, value, next);

            Assert.NotEqual(EntrySeal.WriteIdOf(entry), EntrySeal.WriteIdOf(edited));
            Assert.Equal(next, Open(edited));
            (value, entry) = (next, edited);
        }
    }

    [Fact]
    public void No_changed_bit_and_no_cut_goes_unnoticed()
    {
        byte[][] values =
        [
            [1, 0, 0, 0, 7],
            [2, 0, 0, 0, 7, 8],
            [1, 0, 0, 0, 8],
        ];
        var entry = Edit(Edit(Whole(values[0]), values[0], values[1]), values[1], values[2]);
        Assert.Equal(values[2], Open(entry));

        for (var at = 0; at < entry.Length; at++)
        {
            Assert.Null(Open(entry[..at]));
            for (var bit = 0; bit < 8; bit++)
            {
                byte[] flipped = [.. entry];
                flipped[at] ^= (byte)(1 << bit);
                Assert.Null(Open(flipped));
            }
        }
    }

    [Fact]
    public void An_edit_does_not_fit_another_write_of_its_key()
    {
        byte[] value = [1, 0, 0, 0, 7];
        var (first, second) = (Whole(value), Whole(value));

        var part = Edit(first, value, [1, 0, 0, 0, 8])[..^first.Length];

        Assert.Null(Open([.. part, .. second]));
    }

    private byte[] Whole(byte[] value)
    {
        var entry = new byte[EntrySeal.EntryBytes(value.Length, s_header)];
        Seal.Encrypt(s_header, new(value), entry);
        return entry;
    }

    /// <summary>Writes the layout of version 0.4.</summary>
    private byte[] Edit(byte[] entry, byte[] old, byte[] value)
    {
        var start = 4 + old.AsSpan(4).CommonPrefixLength(value.AsSpan(4));
        var keptAtEnd = old.Skip(start)
            .Reverse()
            .Zip(value.Skip(start).Reverse())
            .TakeWhile(pair => pair.First == pair.Second)
            .Count();
        byte[] text = [.. GetBytes(start), .. GetBytes(keptAtEnd), .. value[..4], .. value[start..^keptAtEnd]];
        var (nonce, tag) = (new byte[Cipher.NonceBytes], new byte[Cipher.TagBytes]);
        Nonces.Draw(nonce);
        byte[] head =
        [
            3,
            .. entry[1..s_header.Bytes],
            .. nonce,
            .. GetBytes(value.Length),
            .. GetBytes(text.Length),
            .. GetBytes(EntrySeal.WriteIdOf(entry)),
        ];
        Cipher.Fastest.Encrypt(_digest.AsSpan(EntrySeal.NameBytes), nonce, head, text, tag);
        return [.. head, .. text, .. tag, .. entry];
    }

    private byte[]? Open(byte[] entry) =>
        EntrySeal.ValueLength(entry) is >= 0 and var length && new byte[length] is var value && Seal.TryDecrypt(entry, value)
            ? value
            : null;
}
