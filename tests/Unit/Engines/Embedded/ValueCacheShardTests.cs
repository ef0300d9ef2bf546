using System.Buffers.Binary;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>Compares the cache with a model of the database. The cache may lose a value, but must never return a replaced one.</summary>
public sealed class ValueCacheShardTests
{
    private const int CapacityBytes = 8_000;

    private readonly ValueCacheShard _shard = new(CapacityBytes);

    [Fact]
    public void What_a_read_brought_is_found()
    {
        Assert.Null(_shard.Find(Key(1), out long version));
        CacheEntry entry = Entry(1, 7);

        _shard.AddIfUnchanged(entry, version);

        Assert.Same(entry, _shard.Find(Key(1), out _));
        Assert.Equal(entry.CostBytes, _shard.Bytes);
    }

    [Fact]
    public void What_a_read_brought_is_dropped_when_a_commit_came_between()
    {
        _shard.Find(Key(1), out long version);
        Commit(1);

        _shard.AddIfUnchanged(Entry(1, 7), version);

        Assert.Null(_shard.Find(Key(1), out _));
        Assert.Equal(0, _shard.Bytes);
    }

    [Fact]
    public void What_was_read_before_a_commit_is_not_kept_while_others_may_see_what_is_committed()
    {
        Bring(1, 7);
        _shard.Find(Key(2), out long version);
        _shard.BeginWrite(Key(1));
        _shard.BeginWrite(Key(2));

        Assert.Null(_shard.Find(Key(1), out long during));
        _shard.AddIfUnchanged(Entry(1, 7), during);
        _shard.AddIfUnchanged(Entry(2, 7), version);
        Assert.Equal(0, _shard.Bytes);

        _shard.EndWrites();
        _shard.AddIfUnchanged(Entry(1, 7), during);
        Assert.Null(_shard.Find(Key(1), out _));
        Bring(1, 8);
        Assert.NotNull(_shard.Find(Key(1), out _));
    }

    [Fact]
    public void What_a_read_brought_is_dropped_when_everything_was_forgotten_between()
    {
        _shard.Find(Key(1), out long version);
        _shard.BeginFlush();
        _shard.EndWrites();

        _shard.AddIfUnchanged(Entry(1, 7), version);

        Assert.Null(_shard.Find(Key(1), out _));
    }

    [Fact]
    public void Of_two_readers_that_bring_the_same_key_one_is_kept_and_counted_once()
    {
        _shard.Find(Key(1), out long version);
        CacheEntry first = Entry(1, 7);

        _shard.AddIfUnchanged(first, version);
        _shard.AddIfUnchanged(Entry(1, 7), version);

        Assert.Same(first, _shard.Find(Key(1), out _));
        Assert.Equal(first.CostBytes, _shard.Bytes);
    }

    [Fact]
    public void An_entry_that_was_read_outlives_one_that_was_not()
    {
        Bring(0, 1);
        Bring(1, 1);
        _shard.Find(Key(0), out _);
        for (int key = 2; _shard.Find(Key(1), out _) is { } kept; key++)
        {
            kept.Visited = false; // looking is not reading here
            Bring(key, 1);
            Assert.InRange(key, 2, 1_000);
        }

        Assert.NotNull(_shard.Find(Key(0), out _));
    }

    [Fact]
    public void An_entry_larger_than_its_share_is_not_kept()
    {
        Bring(1, 1);
        _shard.Find(Key(2), out long version);

        _shard.AddIfUnchanged(new CacheEntry(Key(2), new byte[_shard.EntryMaxBytes], default), version);

        Assert.Null(_shard.Find(Key(2), out _));
        Assert.NotNull(_shard.Find(Key(1), out _));
    }

    [Fact]
    public void A_cache_without_room_keeps_nothing()
    {
        ValueCacheShard none = new(0);
        none.Find(Key(1), out long version);

        none.AddIfUnchanged(Entry(1, 1), version);

        Assert.Null(none.Find(Key(1), out _));
        Assert.Equal(0, none.Bytes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(20_261_123)]
    public void However_reads_and_commits_interleave_no_read_is_older_than_an_acknowledgement(int seed)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed}");
        Random random = new(seed);
        int[] onDisk = new int[100];
        int[] acknowledged = new int[100];
        HashSet<int> committing = [];
        List<(CacheEntry Entry, long Version)> reading = [];
        int hits = 0;
        for (int step = 0; step < 50_000; step++)
        {
            int key = random.Next(onDisk.Length);
            switch (random.Next(100))
            {
                case < 50: // a read asks the cache and, after a miss, the disk
                    if (_shard.Find(Key(key), out long version) is { } found)
                    {
                        hits++;
                        Assert.InRange(NumberIn(found), acknowledged[key], onDisk[key]);
                    }
                    else
                    {
                        reading.Add((Entry(key, onDisk[key]), version));
                    }

                    break;
                case < 90 when reading.Count > 0: // any of the reads comes back, late or soon
                    int which = random.Next(reading.Count);
                    _shard.AddIfUnchanged(reading[which].Entry, reading[which].Version);
                    reading.RemoveAt(which);
                    break;
                case < 94: // a commit reaches the disk
                    onDisk[key]++;
                    committing.Add(key);
                    break;
                case < 99: // the cache is told, and only then the caller
                    foreach (int written in committing)
                    {
                        Commit(written);
                        acknowledged[written] = onDisk[written];
                    }

                    committing.Clear();
                    break;
                default:
                    if (random.Next(10) == 0)
                    {
                        _shard.BeginFlush();
        _shard.EndWrites();
                    }

                    break;
            }

            Assert.InRange(_shard.Bytes, 0, CapacityBytes);
        }

        Assert.True(hits > 1_000, $"seed {seed}: only {hits} hits: the model shows nothing");
        for (int key = 0; key < onDisk.Length; key++)
        {
            Commit(key);
        }

        Assert.Equal(0, _shard.Bytes);
    }

    private static SessionKey Key(int key) => new(BitConverter.GetBytes(key));

    private static CacheEntry Entry(int key, int number)
    {
        byte[] value = new byte[50 + (key * 3)];
        BinaryPrimitives.WriteInt32LittleEndian(value, number);
        return new CacheEntry(Key(key), value, default);
    }

    private static int NumberIn(CacheEntry entry) => BinaryPrimitives.ReadInt32LittleEndian(entry.Value);

    private void Bring(int key, int number)
    {
        _shard.Find(Key(key), out long version);
        _shard.AddIfUnchanged(Entry(key, number), version);
    }

    private void Commit(int key)
    {
        _shard.BeginWrite(Key(key));
        _shard.EndWrites();
    }
}
