using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Repair;

/// <summary>Random writes, deletes and flushes, in tiny files on several levels. Compactions then split the flushes among files.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LeveledRepairTests
{
    private const int KeysPerDatabase = 500;

    private static readonly int[] s_databases = [0, 1, 20];

    [Theory]
    [InlineData("FORMAT")] // RocksDB can read the store
    [InlineData("CURRENT")] // it cannot
    public Task The_repair_of_undamaged_tables_changes_no_key(string deleted) => CheckRepairsAsync(deleted, (findings, changed) =>
        {
            Assert.Empty(changed);
            Assert.DoesNotContain("may be lost", findings);
        });

    [Fact]
    public Task Without_the_manifest_no_session_is_lost_and_each_return_of_a_flushed_one_is_announced() =>
        CheckRepairsAsync("MANIFEST-*", (findings, changed) =>
        {
            Assert.All(changed, key => Assert.Null(key.Expected));
            Assert.True(changed is [] || findings.Contains("before or after a flush", StringComparison.Ordinal), findings);
        });

    private static async Task CheckRepairsAsync(string deleted, Action<string, List<(string? Expected, string? Found)>> check)
    {
        for (var round = 0; round < TestRun.Count(3, whenLong: 8); round++)
        {
            using DataFolder folder = new();
            var expected = await FillAsync(folder, new(TestRun.Seed + round));
            Array.ForEach(Directory.GetFiles(folder.Data, deleted, SearchOption.AllDirectories), File.Delete);

            var findings = string.Join('\n', folder.Repair());

            await using var store = folder.Open();
            var pairs = await Task.WhenAll(
                expected.Select(async pair => (Expected: pair.Value, Found: await store.Text(pair.Key)))
            );
            check(findings, [.. pairs.Where(pair => pair.Expected != pair.Found)]);
        }
    }

    private static async Task<Dictionary<SessionKey, string?>> FillAsync(DataFolder folder, Random random)
    {
        Dictionary<SessionKey, string?> expected = [];
        await using var store = folder.Open();
        store.UseTinyFiles();
        var mostLevels = 0;

        // The levels depend on when RocksDB's threads compact, so a few runs need more steps to reach a second one.
        for (var step = 0; step < (mostLevels < 2 ? 100 : 10); step++)
        {
            var database = s_databases[step < s_databases.Length ? step : random.Next(s_databases.Length)];
            var keys = Enumerable.Range(0, KeysPerDatabase).Select(number => Key($"{number}", database)).ToList();
            if (step >= s_databases.Length && random.Next(3) > 0)
            {
                Assert.Equal(StoreStatus.Ok, await store.Commit(Flush(database)));
                keys.ForEach(key => expected[key] = null);
            }

            keys.RemoveAll(_ => random.Next(4) == 0);
            keys.ForEach(key => expected[key] = random.Next(8) == 0 ? null : $"{step}".PadRight(random.Next(800)));
            Assert.Equal(
                StoreStatus.Ok,
                await store.Commit([
                    .. keys.Select(key => expected[key] is { } value ? Put(key, value) : new(ChangeKind.Delete, key)),
                ])
            );
            mostLevels = Math.Max(mostLevels, await store.SettleFilesAsync());
        }

        Assert.InRange(mostLevels, 2, 7);
        return expected;
    }
}
