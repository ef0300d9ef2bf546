using System.Text;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.RocksDb;

/// <summary>The rewrite of one file drops what nobody can read any more, and nothing else.</summary>
public sealed class ObsoleteEntriesTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_overwritten_entry_goes_when_no_snapshot_has_it()
    {
        using var database = Open(create: true);
        Put(database, "user", 100_000);
        Put(database, "other", 20);
        database.Flush();
        var file = Assert.Single(database.ListFiles());
        using (var snapshot = database.TakeSnapshot())
        {
            Put(database, "user", 10);
            database.Flush();

            Assert.False(database.TryRewrite(file));
            Assert.Equal(100_000, LengthOf(database, "user", snapshot));
        }

        Assert.True(database.TryRewrite(file));
        Assert.InRange(database.ListFiles().Sum(left => left.Bytes), 0, 10_000);
        Assert.Equal((10, 20), (LengthOf(database, "user"), LengthOf(database, "other")));
    }

    [Fact]
    public void The_mark_of_the_last_merge_survives_a_crash_during_the_next_one()
    {
        using (var database = Open(create: true))
        {
            using WriteBatch batch = new();
            new MergeMark(1).AddTo(batch);
            database.Write(batch);
            database.Flush();
            new MergeMark(2).AddTo(batch);
            database.Write(batch);

            Assert.True(database.TryRewrite(Assert.Single(database.ListFiles())));
        }

        using var reopened = Open(create: false);
        Assert.Equal(1, MergeMark.Read(reopened)?.Generation);
    }

    private static EntryKey KeyOf(string name) => new(Encoding.UTF8.GetBytes(name), new byte[EntryKey.DigestBytes]);

    private static void Put(RocksDatabase database, string name, int length)
    {
        using WriteBatch batch = new();
        batch.Put(KeyOf(name), default, new(new byte[length]));
        database.Write(batch);
    }

    private static int LengthOf(RocksDatabase database, string name, RocksSnapshot? snapshot = null)
    {
        using var entry = database.Get(KeyOf(name), snapshot);
        return KeyOf(name).Decrypt(entry.Bytes).Length;
    }

    private RocksDatabase Open(bool create) => RocksDatabase.Open(_folder.Data, () => 0, create, compact: false);
}
