using Holdfast.Engines.Embedded.Backup;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests;

public sealed class CheapRenewalTests : IDisposable
{
    private const int LifeMs = 1_000_000;

    private static readonly SessionKey s_key = Key("session");

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_thousand_renewals_within_a_tenth_of_the_life_write_once_and_end_to_the_millisecond()
    {
        await using var store = _folder.Open(_time);
        await store.Commit(Put(s_key, new string('x', 10_000), store.NowMs + LifeMs));
        var logBytes = JournalFiles.WrittenBytes(_folder.Data);

        for (var renewal = 0; renewal < 1_000; renewal++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(LifeMs / 10 / 1_000));
            Assert.Equal(StoreStatus.Ok, await store.Renew(s_key, LifeMs));
        }

        Assert.InRange(JournalFiles.WrittenBytes(_folder.Data) - logBytes, 10_000, 19_999);
        await AssertEndsAfterAsync(store, LifeMs);
    }

    [Theory]
    [InlineData(LifeMs + 50_000)]
    [InlineData(LifeMs - 1)]
    [InlineData(5_000)]
    public async Task After_a_crash_a_renewed_session_lives_at_most_a_tenth_longer_and_never_shorter(int lastLifeMs)
    {
        using DataFolder crashed = new();
        await using (var store = _folder.Open(_time))
        {
            await store.Commit(Put(s_key, "v"));
            await store.Renew(s_key, LifeMs);
            await store.Renew(s_key, lastLifeMs);
            await store.BackupAsync(Path.Combine(crashed.Path, "disk"), _ => { }, CancellationToken.None);
        }

        await StoreBackup.RestoreAsync(Path.Combine(crashed.Path, "disk"), crashed.Options, CancellationToken.None);

        await using var reopened = crashed.Open(_time);
        Assert.InRange((await reopened.Read(s_key))!.Value.EndsAtMs - reopened.NowMs, lastLifeMs, lastLifeMs * 11L / 10);
    }

    [Fact]
    public async Task After_a_clean_stop_the_end_is_exact()
    {
        await using (var store = _folder.Open(_time))
        {
            await store.Commit(Put(s_key, "v"));
            await store.Renew(s_key, LifeMs);
        }

        await using var reopened = _folder.Open(_time);
        await AssertEndsAfterAsync(reopened, LifeMs);
    }

    [Fact]
    public async Task Renewals_beyond_their_memory_go_to_the_disk_and_stay_exact()
    {
        SessionKey[] keys = [.. Enumerable.Range(0, 50).Select(number => Key($"k{number}"))];
        using DataFolder crashed = new();
        await using var store = _folder.Open(_time, options => options.RenewalBytes = 2_000);
        await store.Commit([.. keys.Select(key => Put(key, "v"))]);
        foreach (var key in keys)
        {
            await store.Renew(key, LifeMs);
            await store.Read(key); // into the cache
        }

        await store.BackupAsync(Path.Combine(crashed.Path, "disk"), _ => { }, CancellationToken.None);
        await StoreBackup.RestoreAsync(Path.Combine(crashed.Path, "disk"), crashed.Options, CancellationToken.None);
        await using var disk = crashed.Open(_time);

        var end = store.NowMs + LifeMs;
        Assert.All(await Task.WhenAll(keys.Select(store.Read)), entry => Assert.Equal(end, entry!.Value.EndsAtMs));
        Assert.InRange((await Task.WhenAll(keys.Select(disk.Read))).Count(entry => entry!.Value.EndsAtMs != end), 1, 8);
        Assert.Equal(StoreStatus.Ok, await store.Renew(keys[0], LifeMs));
    }

    [Fact]
    public async Task A_store_that_expects_its_stop_writes_the_exact_ends_while_it_serves()
    {
        var padding = new string('k', 800); // so that few renewals take much memory
        SessionKey[] keys = [.. Enumerable.Range(0, 2_000).Select(number => Key($"{padding}{number}"))];
        await using var store = _folder.Open(_time);
        await store.Commit([.. keys.Select(key => Put(key, "v"))]);
        await Task.WhenAll(keys.Select(key => store.Renew(key, LifeMs)));
        var end = store.NowMs + LifeMs;
        Assert.Equal(0, await CountExactOnDiskAsync());

        store.PrepareToStop(drain: TimeSpan.FromDays(1));

        await Eventually.TrueAsync(async () => await CountExactOnDiskAsync() > 1_400, "exact ends on the disk");
        Assert.All(await Task.WhenAll(keys.Select(store.Read)), entry => Assert.Equal(end, entry!.Value.EndsAtMs));
        Assert.Equal(StoreStatus.Ok, await store.Renew(keys[0], LifeMs));

        async Task<int> CountExactOnDiskAsync()
        {
            using DataFolder crashed = new();
            var backup = Path.Combine(crashed.Path, "disk");
            await store.BackupAsync(backup, _ => { }, CancellationToken.None);
            await StoreBackup.RestoreAsync(backup, crashed.Options, CancellationToken.None);
            await using var disk = crashed.Open(_time);
            return (await Task.WhenAll(keys.Select(disk.Read))).Count(entry => entry!.Value.EndsAtMs == end);
        }
    }

    [Fact]
    public async Task A_drain_empties_the_log_and_its_stop_writes_the_last_exact_ends()
    {
        await using (var store = _folder.Open(_time))
        {
            await store.Commit(Put(s_key, "v"));
            await store.Renew(s_key, LifeMs);
            var tableBytes = store.Property("rocksdb.live-sst-files-size");

            store.PrepareToStop(drain: TimeSpan.Zero);

            await Eventually.TrueAsync(
                () => store.Property("rocksdb.live-sst-files-size") > tableBytes,
                "a merge of the journal"
            );
        }

        await using var reopened = _folder.Open(_time);
        await AssertEndsAfterAsync(reopened, LifeMs);
    }

    private async Task AssertEndsAfterAsync(IEntryStore store, int lifeMs)
    {
        _time.Advance(TimeSpan.FromMilliseconds(lifeMs - 1));
        Assert.NotNull(await store.Read(s_key));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Null(await store.Read(s_key));
        Assert.Equal(StoreStatus.Ok, await store.Commit(Put(s_key, "new") with { Condition = Condition.Absent }));
    }
}
