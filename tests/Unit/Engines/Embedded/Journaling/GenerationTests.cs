using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Journaling;

/// <summary>All keys of these tests are in one bucket.</summary>
public sealed class GenerationTests : IDisposable
{
    private static readonly KeyRange s_range = new(0);

    private readonly Generation _generation = new(1);

    public void Dispose() => _generation.Dispose();

    [Fact]
    public void Each_earlier_count_still_shows_its_moment_in_the_order_of_the_keys()
    {
        Random random = new(TestRun.Seed);
        SortedDictionary<byte, JournalRecord> model = [];
        List<JournalRecord[]> moments =
        [
            [],
        ];
        for (var step = 0; step < 200; step++)
        {
            var name = (byte)random.Next(10);
            _generation.Publish([model[name] = JournalRecord.Create(_generation, JournalRecordKind.Delete, KeyOf(name))]);
            moments.Add([.. model.Values]);
        }

        foreach (var (count, records) in moments.Index())
        {
            Assert.Equal(records, _generation.Walk(s_range, fromPosition: 0, count));
            Assert.Equal(
                records,
                Enumerable.Range(0, 10).Select(name => _generation.Find(KeyOf((byte)name), count)).OfType<JournalRecord>()
            );
        }
    }

    [Fact]
    public void A_walk_goes_on_after_the_record_on_which_it_stands_was_replaced()
    {
        List<JournalRecord> first = Deletes(1, 3, 5);
        _generation.Publish(first);

        var seen = _generation
            .Walk(s_range, fromPosition: 0, _generation.Count)
            .Select(record =>
            {
                _generation.Publish(Deletes(1, 2, 3, 4, 5));
                return record;
            });

        Assert.Equal(first, seen);
    }

    private static byte[] KeyOf(byte name) => [.. new byte[31], name];

    private List<JournalRecord> Deletes(params byte[] names) =>
        [.. names.Select(name => JournalRecord.Create(_generation, JournalRecordKind.Delete, KeyOf(name)))];
}
