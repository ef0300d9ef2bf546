using System.Text;
using Holdfast.Storage;
using Holdfast.Values;
using Xunit;

namespace Holdfast.Tests.Values;

/// <summary>The types behave as their simple models do, keep their stored layout, and cost what their edits cost.</summary>
public sealed class EntryValueTests
{
    private static readonly IMemoryMeter s_meter = IMemoryMeter.None;

    private readonly Random _random = new(TestRun.Seed);

    private ReadOnlyMemory<byte> AnyItem =>
        Bytes(new string('x', _random.Next(3)) + (_random.Next(4) == 0 ? "" : $"{_random.Next(30)}"));

    [Fact]
    public void The_layouts_are_those_of_the_released_format()
    {
        const string Packed = "\u0002\0\0\0\u0001\0\0\0a\u0002\0\0\0bc";
        ReadOnlyMemory<byte>[] items = [Bytes("a"), Bytes("bc")];
        var cacheEntry = HashValue.Of([.. "absexp -1 sldexp 5 data v".Split(' ').Select(Bytes)], s_meter);

        Assert.All<PackedValue>(
            [HashValue.Of(items, s_meter), SetValue.Of(items, s_meter), ListValue.Of(items, s_meter)],
            value => Assert.Equal(Packed, Text(value.Encode()))
        );
        Assert.Equal(
            (EntryKind.Bytes, "$6\r\nabsexp\r\n$2\r\n-1\r\n$6\r\nsldexp\r\n$1\r\n5\r\n$4\r\ndata\r\n$1\r\nv\r\n"),
            (cacheEntry.Kind, Text(cacheEntry.Encode()))
        );
        Assert.Equal(cacheEntry.Encode().Length, cacheEntry.Size);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_list_follows_its_model()
    {
        ListValue list = new(default, s_meter);
        List<string> model = [];
        for (var step = 0; step < 20_000; step++)
        {
            var (item, side, index) = (AnyItem, (Side)_random.Next(2), _random.Next(model.Count));
            switch (model.Count == 0 ? 0 : _random.Next(12))
            {
                case < 5:
                    list.Push(side, item);
                    model.Insert(side == Side.Left ? 0 : model.Count, Text(item));
                    break;
                case < 8:
                    Assert.Equal(side == Side.Left ? model[0] : model[^1], Text(list.Pop(side)));
                    model.RemoveAt(side == Side.Left ? 0 : model.Count - 1);
                    break;
                case 8:
                    list.Insert(index, item);
                    model.Insert(index, Text(item));
                    break;
                case 9:
                    (list[index], model[index]) = (item, Text(item));
                    break;
                case 10:
                    var matches = Enumerable.Range(0, model.Count).Where(at => model[at] == Text(item));
                    var removed = (side == Side.Left ? matches : matches.Reverse()).Take(2).OrderDescending().ToList();
                    Assert.Equal(removed.Count, list.Remove(item, side, 2));
                    removed.ForEach(model.RemoveAt);
                    break;
                case 11 when _random.Next(20) == 0:
                    var count = _random.Next(model.Count - index + 1);
                    list.Trim(index, count);
                    model = model.GetRange(index, count);
                    break;
            }

            list = CheckAndMaybeStore(list, model);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_hash_follows_its_model()
    {
        HashValue hash = new(default, s_meter);
        OrderedDictionary<string, string> model = [];
        for (var step = 0; step < 20_000; step++)
        {
            var (field, value) = (AnyItem, AnyItem);
            Assert.Equal(model.GetValueOrDefault(Text(field)), hash.Find(field) is { } found ? Text(found) : null);
            if (_random.Next(10) < (step / 500 % 2 == 0 ? 8 : 1))
            {
                Assert.Equal(!model.ContainsKey(Text(field)), hash.Set(field, value));
                model[Text(field)] = Text(value);
            }
            else
            {
                Assert.Equal(model.Remove(Text(field)), hash.Remove(field));
            }

            var count = _random.Next(-3, 30);
            var drawn = hash.Draw(count);
            Assert.All(drawn, pair => Assert.Equal(model[Text(pair.Field)], Text(pair.Value)));
            Assert.Equal(
                count < 0 && model.Count > 0 ? -count : Math.Clamp(count, 0, model.Count),
                count < 0 ? drawn.Length : drawn.DistinctBy(pair => Text(pair.Field)).Count()
            );
            hash = CheckAndMaybeStore(hash, [.. model.SelectMany(pair => new[] { pair.Key, pair.Value })]);
        }
    }

    [Fact]
    public void Bytes_that_a_string_has_returned_survive_its_edits()
    {
        StringValue value = new(Bytes("abc"), s_meter);
        List<ReadOnlyMemory<byte>> returned = [value.Bytes];
        foreach (var (offset, part) in new[] { (3, "d"), (4, "e"), (0, "X"), (6, "g"), (1, "Y") })
        {
            value.Overwrite(offset, Bytes(part).Span);
            returned.Add(offset == 6 ? value.Slice(1, 6) : value.Bytes);
        }

        Assert.Equal(["abc", "abcd", "abcde", "Xbcde", "bcde\0g", "XYcde\0g"], returned.Select(Text));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Ten_times_the_edits_allocate_about_ten_times_as_much()
    {
        Assert.InRange(Allocated(100_000) / (double)Allocated(10_000), 5, 20);

        static long Allocated(int edits)
        {
            var items = Enumerable.Range(0, edits).Select(number => Bytes($"{number}")).ToList();
            var before = GC.GetAllocatedBytesForCurrentThread();
            var (hash, set, list, text) = (
                HashValue.Of([], s_meter),
                SetValue.Of(items, s_meter),
                ListValue.Of(items, s_meter),
                new StringValue(default, s_meter)
            );
            foreach (var item in items)
            {
                hash.Set(item, list.Pop(Side.Left));
                set.Remove(set.Draw(1)[0]);
                text.Overwrite(text.Length, item.Span);
            }

            items.ForEach(item => hash.Remove(item));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static ReadOnlyMemory<byte> Bytes(string text) => Encoding.Latin1.GetBytes(text);

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);

    private T CheckAndMaybeStore<T>(T value, List<string> items)
        where T : CollectionValue
    {
        Assert.True(items.SequenceEqual(value.Items.Select(Text)), TestRun.Replay);
        if (_random.Next(50) > 0)
        {
            return value;
        }

        Assert.Equal(value.Size, value.Encode().Length);
        return _random.Next(2) == 0 ? value : (T)value.Copy();
    }
}
