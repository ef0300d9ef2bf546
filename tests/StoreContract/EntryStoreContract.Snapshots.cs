using System.Text;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Storage.Contract;

/// <content>Reads of several keys, and what a store says about itself.</content>
public abstract partial class EntryStoreContract
{
    [Fact]
    public async Task Several_keys_are_read_in_their_order_as_each_is_alone()
    {
        await Store.Commit(Put(A, "first", Store.NowMs + 3_600_000));
        await Store.Commit(Put(B, "second"));
        await Store.Commit(Put(Key("expired"), "old", Store.NowMs + 1_000));
        await PassAsync(TimeSpan.FromSeconds(2.1));

        var read = await Store.ReadManyAsync([B, Key("missing"), Key("expired"), A], (_, _) => true, None);

        Assert.Equal(["second", null, null, "first"], read.Entries.Select(TextOf));
        Assert.Equal(
            (0, (await Store.Read(B))!.Value.Version),
            (read.Entries[0]!.Value.EndsAtMs, read.Entries[0]!.Value.Version)
        );
        Assert.InRange(read.Entries[3]!.Value.EndsAtMs - Store.NowMs, 3_000_000, 3_601_000);
    }

    [Fact]
    public async Task A_value_that_is_not_wanted_is_left_out()
    {
        await Store.Commit(Put(A, "short"));
        await Store.Commit(Put(B, "longer than that"));

        // From the third round on, a cache may have both.
        for (var round = 0; round < 4; round++)
        {
            var read = await Store.ReadManyAsync([A, B], (index, length) => index == 0 && length == "short".Length, None);

            Assert.Equal("short", TextOf(read.Entries[0]));
            Assert.Same(BytesValue.Omitted, read.Entries[1]!.Value.Value);
            Assert.Equal((await Store.Read(B))!.Value.Version, read.Entries[1]!.Value.Version);
        }
    }

    [Fact]
    public async Task A_key_that_moves_between_two_names_is_always_under_exactly_one()
    {
        if (await RefusesMultiKeyCommitsAsync())
        {
            return;
        }

        SessionKey[] keys = [A, .. Enumerable.Range(0, 20).Select(number => Key($"between{number}")), B];
        await Store.Commit(Put(A, "v"));
        var moving = Task.Run(async () =>
        {
            for (var round = 0; round < TestRun.Count(100, whenLong: 1000); round++)
            {
                var (from, to) = round % 2 == 0 ? (A, B) : (B, A);
                Assert.Equal(StoreStatus.Ok, await Other.Commit(Put(to, "v"), new(ChangeKind.Delete, from, Condition.Present)));
                await Task.Yield();
            }
        });

        do
        {
            var read = await Store.ReadManyAsync(keys, (_, _) => true, None);
            Assert.Equal((1, false), (read.Entries.Count(entry => entry is not null), read.IsPiecemeal));
            await Task.Yield();
        } while (!moving.IsCompleted);

        await moving;
    }

    [Fact]
    public async Task A_renewed_entry_has_its_exact_expiry_and_its_version_in_a_snapshot()
    {
        if (await RefusesMultiKeyCommitsAsync())
        {
            return;
        }

        await Store.Commit(Put(A, "v", Store.NowMs + 60_000));
        var version = (await Store.Read(A))!.Value.Version;
        await Store.Renew(A, 3_600_000);
        await Store.Renew(A, 3_600_500);

        var entry = (await Store.ReadManyAsync([A, B], (_, _) => false, None)).Entries[0]!.Value;

        Assert.Equal((version, (await Store.Read(A))!.Value.EndsAtMs), (entry.Version, entry.EndsAtMs));
    }

    [Fact]
    public async Task Renewals_of_several_keys_are_applied_together_or_not_at_all()
    {
        if (await RefusesMultiKeyCommitsAsync())
        {
            return;
        }

        await Store.Commit(Put(A, "v"), Put(B, "v"));
        await Store.Renew(A, 3_600_000);
        await Store.Renew(B, 3_600_000);
        var (a, b) = ((await Store.Read(A))!.Value, (await Store.Read(B))!.Value);
        await Store.Renew(B, 3_600_100);

        Assert.Equal(StoreStatus.Exists, await Store.Commit(Later(A, a), Later(B, b)));
        Assert.Equal(a.EndsAtMs, (await Store.Read(A))!.Value.EndsAtMs);

        b = (await Store.Read(B))!.Value;
        Assert.Equal(StoreStatus.Ok, await Store.Commit(Later(A, a), Later(B, b)));
        Assert.Equal(
            (a.EndsAtMs + 7, b.EndsAtMs + 7),
            ((await Store.Read(A))!.Value.EndsAtMs, (await Store.Read(B))!.Value.EndsAtMs)
        );

        static Change Later(SessionKey key, Entry basis) =>
            new(ChangeKind.Renew, key, Condition.Unchanged) { Basis = basis, EndsAtMs = basis.EndsAtMs + 7 };
    }

    [Fact]
    public void A_plain_name_is_supported() => Assert.True(Store.Supports(A, Need.Key));

    [Fact]
    public async Task Only_the_tombstone_of_a_later_logout_fails_a_check()
    {
        // A plain key has only a TTL. Its expiry is off by the rounding, and by the time that the write and the read take.
        var errorMs = Store.Supports(Need.MultiKeyCommits) ? 0 : 120_000;
        SessionKey tombstone = RecordFamilies.Tombstone.KeyOf(Key("ended").Utf8.Span);
        var endsAtMs = Store.NowMs + Tombstone.RetentionMs + 1000;
        Change check = new(ChangeKind.Check, tombstone, Condition.Absent) { IgnoresUpToMs = endsAtMs - 1 - errorMs };
        Assert.Equal(StoreStatus.Ok, await Store.Commit(Put(Key("ended"), "first"), check));

        await Store.Commit(new(ChangeKind.Delete, Key("ended")), Put(tombstone, "2") with { EndsAtMs = endsAtMs });

        Assert.Equal(StoreStatus.Exists, await Store.Commit(Put(Key("ended"), "earlier"), check));
        Assert.Equal(
            StoreStatus.Ok,
            await Store.Commit(Put(Key("ended"), "later"), check with { IgnoresUpToMs = endsAtMs + errorMs })
        );
    }

    private static string? TextOf(Entry? entry) => entry is { } found ? Encoding.Latin1.GetString(found.Value.Copy()) : null;
}
