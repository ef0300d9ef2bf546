using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Commit;

/// <summary>A write of a small collection replaces its cached value. Two reads from the cache return the same array.</summary>
public sealed class CachedCollectionTests : IDisposable
{
    private static readonly SessionKey s_key = Key("hash");

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_cache_has_the_value_and_the_expiry_of_the_last_write()
    {
        await using var store = await OpenWithCachedHashAsync();
        var endsAtMs = store.NowMs + 1_000_000_000;

        Assert.Equal(StoreStatus.Ok, await store.Commit(Edit("second")));
        Assert.Equal("second", await store.Text(s_key));
        var basis = (await store.Read(s_key))!.Value;
        Change renewal = new(ChangeKind.Renew, s_key, Condition.SameValue)
        {
            Basis = basis,
            EndsAtMs = endsAtMs,
            Leeway = Leeway.None,
        };
        Assert.Equal(StoreStatus.Ok, await store.Commit(renewal));

        var renewed = (await store.Read(s_key))!.Value;
        Assert.Equal((basis.Version, endsAtMs), (renewed.Version, renewed.EndsAtMs));
        Assert.Equal("second", await store.Text(s_key));
        using var killed = _folder.Copy();
        await using var started = killed.Open();
        Assert.Equal(("second", endsAtMs), (await started.Text(s_key), (await started.Read(s_key))!.Value.EndsAtMs));
    }

    [Fact]
    public async Task A_renewed_collection_stays_in_the_cache()
    {
        await using var store = await OpenWithCachedHashAsync();
        var before = await ReadMemoryAsync(store);

        Assert.Equal(StoreStatus.Ok, await store.Renew(s_key, lifeMs: 1_000_000_000));

        Assert.True(before.Equals(await ReadMemoryAsync(store)));
    }

    [Theory]
    [InlineData(EntryKind.PagedSet, 100)]
    [InlineData(EntryKind.Set, 100_000)]
    public async Task A_root_and_a_large_collection_are_in_the_cache_after_their_write(EntryKind kind, int length)
    {
        await using var store = _folder.Open();
        var put = Put(s_key, new('x', length), kind: kind) with { IsValueImmutable = true };

        await store.Commit(put);

        Assert.True(put.Value.First.Equals(await ReadMemoryAsync(store)));
    }

    [Theory]
    [InlineData(ChangeKind.Delete)]
    [InlineData(ChangeKind.Flush)]
    public async Task A_logout_in_the_same_commit_holds(ChangeKind kind)
    {
        await using var store = await OpenWithCachedHashAsync();

        var committed = await store.Commit(Edit("second"), kind == ChangeKind.Flush ? Flush(0) : new(kind, s_key));

        Assert.Equal((StoreStatus.Ok, null), (committed, await store.Text(s_key)));
    }

    private static Change Edit(string value) => Put(s_key, value, kind: EntryKind.Hash) with { Condition = Condition.Present };

    private static async Task<ReadOnlyMemory<byte>> ReadMemoryAsync(EmbeddedSessionStore store)
    {
        using var value = (await store.ReadAsync(s_key, CancellationToken.None)).Entry!.Value.Value;
        return value.ToMemory();
    }

    private async Task<EmbeddedSessionStore> OpenWithCachedHashAsync()
    {
        var store = _folder.Open();
        await store.Commit(Put(s_key, "first", kind: EntryKind.Hash));
        Assert.Equal(("first", "first"), (await store.Text(s_key), await store.Text(s_key)));
        return store;
    }
}
