using System.Text;
using Holdfast.Values;
using Xunit;

namespace Holdfast.Tests.Values;

public sealed class PackedSearchTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void It_finds_what_a_walk_over_the_names_finds(int width)
    {
        Random random = new(TestRun.Seed);
        for (var round = 0; round < 2_000; round++)
        {
            // Mostly one length and few letters, so that there are runs, equal tails, and values that look like names.
            var (usual, rarity) = (random.Next(14), random.Next(2, 30));
            var items = Enumerable.Range(0, width * random.Next(1, 30)).Select(_ => Draw()).ToList();
            var stored = ListValue.Of([.. items.Select(item => (ReadOnlyMemory<byte>)Bytes(item))], IMemoryMeter.None).Encode();
            foreach (var name in items.Append(Draw()))
            {
                var row = items.Chunk(width).ToList().FindIndex(row => row[0] == name);
                int? expected = row < 0 ? null : 4 + items.Take(row * width).Sum(item => 4 + item.Length);

                Assert.Equal(expected, PackedSearch.Find(stored.Span, Bytes(name), width));
            }

            string Draw() => random.GetString("\0\0\0\0\0\t", random.Next(rarity) == 0 ? random.Next(14) : usual);
        }
    }

    [Theory]
    [InlineData(-16)]
    [InlineData(-12)]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public void A_damaged_length_is_an_error(int valueLength)
    {
        byte[] stored = [2, 0, 0, 0, 8, 0, 0, 0, .. "one name"u8, .. BitConverter.GetBytes(valueLength)];

        Assert.Throws<DamagedValueException>(() => PackedSearch.Find(stored, "no match"u8, width: 2));
    }

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);
}
