using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Journaling;

/// <summary>An entry can be in two generations of the journal and in RocksDB. Readers see one store.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LayeredReadTests : IDisposable
{
    private static readonly int[] s_databases = [0, 1, 15, 16, 1023];

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Reads_lists_and_counts_agree_with_a_dictionary_through_merges_flushes_and_restarts()
    {
        Random random = new(TestRun.Seed);
        Dictionary<(int Database, string Name), string> model = [];
        for (var start = 0; start < TestRun.Count(3, whenLong: 30); start++)
        {
            await using var store = Open();
            for (var step = 0; step < 20; step++)
            {
                await AssertAgreesAsync(store, model);
                await store.Commit(Draw(random, model));
                await (random.Next(4) == 0 ? store.MergeAsync() : Task.CompletedTask);
            }
        }
    }

    [Fact]
    public async Task Keys_that_are_written_together_are_read_together_and_never_go_back_while_generations_end()
    {
        SessionKey[] keys = [Key("a"), Key("b", 1), Key("c")];
        await using var store = Open();
        await WriteAsync(0);
        var writing = Task.Run(async () =>
        {
            for (var number = 1; number <= TestRun.Count(150, whenLong: 3_000); number++)
            {
                await WriteAsync(number);
                await (number % 5 == 0 ? store.MergeAsync() : Task.CompletedTask);
            }
        });

        var last = "";
        do
        {
            var snapshot = await ((IEntryStore)store).ReadManyAsync(keys, (_, _) => true, CancellationToken.None);
            var together = Assert.Single(
                snapshot.Entries.Select(entry => Convert.ToHexString(entry!.Value.Value.Copy())).Distinct()
            );
            var alone = Convert.ToHexString((await store.Read(keys[2]))!.Value.Value.Copy());
            string[] seen = [last, together, last = alone];
            Assert.Equal(seen.Order(StringComparer.Ordinal), seen);
        } while (!writing.IsCompleted);

        await writing;

        Task WriteAsync(int number) => store.Commit([.. keys.Select(key => Put(key, $"{number:D6}"))]);
    }

    [Fact]
    public async Task A_full_generation_ends_by_itself_and_the_files_stay_bounded()
    {
        const int Count = 50;
        var value = new string('x', 2_000_000);
        await using (var store = Open())
        {
            for (var number = 0; number < Count; number++)
            {
                Assert.Equal(StoreStatus.Ok, (await store.Set($"k{number}", value)).Status);
            }
        }

        Assert.All(new DirectoryInfo(Path.Combine(_folder.Data, "journal")).GetFiles("*.log"), file =>
            Assert.InRange(file.Length, 1, 36_000_000)
        );
        await using var reopened = Open();
        Assert.Equal((Count, value), (await reopened.Count(0), await reopened.Get("k0")));
    }

    private static Change[] Draw(Random random, Dictionary<(int Database, string Name), string> model)
    {
        List<Change> changes = [];
        if (random.Next(6) == 0 && s_databases[random.Next(s_databases.Length)] is var flushed)
        {
            changes.Add(Flush(flushed));
            model.Keys.Where(key => key.Database == flushed).ToList().ForEach(key => model.Remove(key));
        }

        foreach (var (database, name) in AllKeys().Where(_ => random.Next(5) == 0))
        {
            if (random.Next(3) == 0)
            {
                changes.Add(new Change(ChangeKind.Delete, Key(name, database)));
                model.Remove((database, name));
            }
            else
            {
                changes.Add(Put(Key(name, database), model[(database, name)] = $"{random.Next()}"));
            }
        }

        return [.. changes];
    }

    private static IEnumerable<(int Database, string Name)> AllKeys() =>
        s_databases.SelectMany(_ => Enumerable.Range(0, 20), (database, number) => (database, $"k{number}"));

    private static async Task AssertAgreesAsync(EmbeddedSessionStore store, Dictionary<(int Database, string Name), string> model)
    {
        foreach (var key in AllKeys())
        {
            Assert.True(
                model.GetValueOrDefault(key) == await store.Text(Key(key.Name, key.Database)),
                $"{key}; {TestRun.Replay}"
            );
        }

        foreach (var database in s_databases)
        {
            var names = model
                .Keys.Where(key => key.Database == database)
                .Select(key => key.Name)
                .Order(StringComparer.Ordinal)
                .ToList();
            Assert.Equal(names, (await store.List(database)).Names);
            Assert.Equal(names.Count, await store.Count(database));
        }
    }

    private EmbeddedSessionStore Open() =>
        _folder.Open(change: options => (options.ListingSecret, options.CacheBytes) = (new byte[32], 0));
}
