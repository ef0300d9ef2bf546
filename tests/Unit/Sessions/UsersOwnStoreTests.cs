using Xunit;

namespace Holdfast.Sessions.Tests;

/// <summary>A store outside this repository can implement only the public members of <see cref="IEntryStore"/>.</summary>
public sealed class UsersOwnStoreTests
{
    [Fact]
    public void The_members_that_it_leaves_out_have_the_defaults_of_0_4()
    {
        IEntryStore store = new EmptyStore();

        Assert.False(
            store.IsPlain || store.IsPlainKey(default) || store.KeepsDefaultLife || store.MayReadUnconfirmed || store.MayLag
        );
    }

    [Fact]
    public async Task A_plain_one_has_plain_keys_and_is_read_before_a_renewal()
    {
        IEntryStore store = new PlainStore();
        SessionKey key = new("a"u8.ToArray());

        Assert.True(store.IsPlainKey(key));
        Assert.Same(store, store.GetFeature<PlainStore>());
        Assert.Equal(StoreStatus.NotFound, (await store.TouchSessionAsync(key, new(60), CancellationToken.None)).Status);
    }

    private class EmptyStore : IEntryStore
    {
        public long NowMs => 0;

        public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
            new(new EntryResult(StoreStatus.NotFound, null));

        public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
            new(WriteResult.Ok);

        public TFeature? GetFeature<TFeature>()
            where TFeature : class => this as TFeature;
    }

    private sealed class PlainStore : EmptyStore, IEntryStore
    {
        public bool IsPlain => true;
    }
}
