using System.Buffers;
using Xunit;

namespace Holdfast.Storage.Contract;

/// <content>Renewals, writes of absent keys, and empty values.</content>
public abstract partial class EntryStoreContract
{
    [Fact]
    public async Task An_empty_value_is_a_value()
    {
        await SetAsync("empty", [], new SessionTtl(10));
        Assert.Equal(0, (await GetAsync("empty"))?.Length);
        Assert.Equal(StoreStatus.Exists, await SetIfAbsentAsync("empty", [1]));

        Assert.Equal(StoreStatus.Ok, await TouchAsync("empty", 100));

        Assert.Equal(0, (await GetAsync("empty"))?.Length);
        Assert.InRange(await TtlLeftAsync("empty") ?? -1, 100, 110);
        Assert.Equal(StoreStatus.Ok, await SetIfAbsentAsync("empty too", []));
        Assert.Equal(0, (await GetAsync("empty too"))?.Length);
    }

    [Fact]
    public async Task A_value_is_stored_if_the_key_is_absent()
    {
        Assert.Equal(StoreStatus.Ok, await SetIfAbsentAsync("new", [1], 100));

        Assert.Equal([1], await GetAsync("new"));
        Assert.InRange(await TtlLeftAsync("new") ?? -1, 99, 100);
    }

    [Fact]
    public async Task A_live_entry_keeps_its_value_and_time_to_live()
    {
        await SetAsync("old", [1], new SessionTtl(50));

        Assert.Equal(StoreStatus.Exists, await SetIfAbsentAsync("old", [2], 100));

        Assert.Equal([1], await GetAsync("old"));
        Assert.InRange(await TtlLeftAsync("old") ?? -1, 48, 50);
    }

    [Fact]
    public async Task Deleted_and_expired_entries_are_absent()
    {
        await SetAsync("deleted", [1]);
        await DeleteAsync("deleted");
        await SetAsync("expired", [1], new SessionTtl(1));
        await PassAsync(TimeSpan.FromSeconds(2.1));

        foreach (string key in new[] { "deleted", "expired" })
        {
            Assert.Equal(StoreStatus.NotFound, await TouchAsync(key, 100));
            Assert.Null(await GetAsync(key));
            Assert.Equal(StoreStatus.Ok, await SetIfAbsentAsync(key, [2]));
            Assert.Equal([2], await GetAsync(key));
        }
    }

    [Theory]
    [InlineData(10, 1_000)]
    [InlineData(1_000, 10)]
    [InlineData(0, 1_000)]
    [InlineData(1_000, 0)]
    public async Task A_renewal_lengthens_or_shortens_the_life_of_an_entry(int stored, int asked)
    {
        byte[] value = Bytes(70_000, seed: 1);
        await SetAsync("renewed", value, new SessionTtl(stored));
        Assert.Equal(value, await GetAsync("renewed"));
        Assert.Equal(value, await GetAsync("renewed")); // from a cache, if there is one

        Assert.Equal(StoreStatus.Ok, await TouchAsync("renewed", asked));

        Assert.InRange(await TtlLeftAsync("renewed") ?? -1, asked, asked * 11 / 10);
        Assert.Equal(value, await GetAsync("renewed"));
    }

    [Fact]
    public async Task A_renewal_leaves_an_entry_that_ends_late_enough()
    {
        await SetAsync("fresh", [1], new SessionTtl(1_050));

        Assert.Equal(StoreStatus.Ok, await TouchAsync("fresh", 1_000));

        Assert.InRange(await TtlLeftAsync("fresh") ?? -1, 1_045, 1_050);
    }

    [Fact]
    public async Task A_renewed_entry_expires_and_can_be_renewed_again()
    {
        await SetAsync("again", [1], new SessionTtl(5));
        for (int i = 0; i < 4; i++)
        {
            await PassAsync(TimeSpan.FromSeconds(2));
            Assert.Equal(StoreStatus.Ok, await TouchAsync("again", 4));
        }

        Assert.Equal([1], await GetAsync("again"));
        await PassAsync(TimeSpan.FromSeconds(6));
        Assert.Null(await GetAsync("again"));
    }

    [Fact]
    public async Task A_delete_beside_renewals_wins()
    {
        for (int round = 0; round < 50; round++)
        {
            string key = $"logout:{round}";
            await SetAsync(key, [1], new SessionTtl(10));
            await Task.WhenAll(
                Task.Run(() => TouchAsync(key, 1_000), None),
                Task.Run(() => DeleteAsync(key), None),
                Task.Run(() => TouchAsync(key, 2_000), None)
            );

            Assert.Null(await GetAsync(key));
        }
    }

    [Fact]
    public async Task A_new_value_beside_renewals_wins()
    {
        for (int round = 0; round < 50; round++)
        {
            await SetAsync("saved", [1], new SessionTtl(10));
            await Task.WhenAll(
                Task.Run(() => TouchAsync("saved", 1_000), None),
                Task.Run(() => SetAsync("saved", [2, 2]), None),
                Task.Run(() => TouchAsync("saved", 2_000), None)
            );

            Assert.Equal([2, 2], await GetAsync("saved"));
        }
    }

    [Fact]
    public async Task The_value_that_was_served_is_renewed()
    {
        await SetAsync("served", [1], new SessionTtl(10));

        ValueTask<WriteResult> renewal;
        using (SessionValue served = (await Store.GetAsync(Key("served"), None)).Value!)
        {
            renewal = Store.RenewAsync(Key("served"), served, new SessionTtl(1_000), None);
        }

        Assert.Equal(StoreStatus.Ok, (await renewal).Status);
        Assert.Equal([1], await GetAsync("served"));
        Assert.InRange(await TtlLeftAsync("served") ?? -1, 1_000, 1_100);
    }

    [Fact]
    public async Task The_renewal_of_a_served_value_leaves_the_life_of_a_later_write()
    {
        await SetAsync("rewritten", [1], new SessionTtl(1_000));
        using SessionValue served = (await Store.GetAsync(Key("rewritten"), None)).Value!;
        await SetAsync("rewritten", [2], new SessionTtl(86_400));

        await Store.RenewAsync(Key("rewritten"), served, new SessionTtl(3), None);

        Assert.Equal([2], await GetAsync("rewritten"));
        Assert.InRange(await TtlLeftAsync("rewritten") ?? -1, 86_000, 86_400);
    }

    [Fact]
    public async Task A_write_of_the_same_bytes_during_a_renewal_keeps_its_life()
    {
        await SetAsync("same", [1], new SessionTtl(1_000));
        using SessionValue served = (await Store.GetAsync(Key("same"), None)).Value!;

        ValueTask<WriteResult> renewal = Store.RenewAsync(Key("same"), served, new SessionTtl(3), None);
        await SetAsync("same", [1], new SessionTtl(86_400));
        await renewal;

        Assert.InRange(await TtlLeftAsync("same") ?? -1, 86_000, 86_400);
    }

    [Fact]
    public async Task The_renewal_of_a_served_value_does_not_undo_a_later_delete()
    {
        await SetAsync("ended", [1], new SessionTtl(1_000));
        using SessionValue served = (await Store.GetAsync(Key("ended"), None)).Value!;
        await DeleteAsync("ended");

        await Store.RenewAsync(Key("ended"), served, new SessionTtl(5_000), None);

        Assert.Null(await GetAsync("ended"));
    }

    [Fact]
    public async Task Only_a_live_entry_is_replaced_or_deleted_on_the_condition_that_it_is_present()
    {
        Assert.Equal(
            StoreStatus.NotFound,
            (await Store.SetIfPresentAsync(Key("present"), new([1]), SessionTtl.Never, None)).Status
        );
        Assert.Null(await GetAsync("present"));
        await SetAsync("present", [1]);

        Assert.Equal(StoreStatus.Ok, (await Store.SetIfPresentAsync(Key("present"), new([2]), SessionTtl.Never, None)).Status);
        Assert.Equal([2], await GetAsync("present"));
        Assert.Equal(StoreStatus.Ok, (await Store.DeleteIfPresentAsync(Key("present"), None)).Status);
        Assert.Null(await GetAsync("present"));
        Assert.Equal(StoreStatus.NotFound, (await Store.DeleteIfPresentAsync(Key("present"), None)).Status);
    }

    [Fact]
    public async Task Callers_that_gave_up_before_they_asked_renew_and_create_nothing()
    {
        CancellationToken gaveUp = new(canceled: true);
        await SetAsync("kept", [1], new SessionTtl(10));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
            await Store.TouchAsync(Key("kept"), new SessionTtl(100), gaveUp)
        );
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
            await Store.SetIfAbsentAsync(Key("not made"), new([1]), SessionTtl.Never, gaveUp)
        );

        Assert.InRange(await TtlLeftAsync("kept") ?? -1, 1, 10);
        Assert.Null(await GetAsync("not made"));
    }

    /// <summary>Stores the value if the key is absent.</summary>
    private async Task<StoreStatus> SetIfAbsentAsync(string key, byte[] value, int ttlSeconds = 0) =>
        (await Store.SetIfAbsentAsync(Key(key), new ReadOnlySequence<byte>(value), new SessionTtl(ttlSeconds), None)).Status;

    /// <summary>Renews the entry.</summary>
    private async Task<StoreStatus> TouchAsync(string key, int ttlSeconds) =>
        (await Store.TouchAsync(Key(key), new SessionTtl(ttlSeconds), None)).Status;
}
