using System.Text;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Move;
using Holdfast.Move.Out;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Values;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Tests.Move;

/// <summary>The parts of a move that read and write pages.</summary>
public sealed class LargeCopyTests : IAsyncDisposable
{
    private static readonly SessionKey s_key = MovingInstance.KeyOf("index");
    private static readonly PageLimits s_limits = PageLimits.Of(16);

    private readonly DataFolder _folder = new();
    private readonly EmbeddedSessionStore _store;

    public LargeCopyTests() => _store = _folder.Open();

    private PageContext Context => new(new PageCalls(_store), IMemoryMeter.None, s_limits);

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_member_that_comes_again_with_another_score_has_one_place()
    {
        var put = await BuildAsync([
            [Text("7"), Text("500"), Text("7"), Text("600")],
        ]);
        var set = Open(put);

        Assert.Equal(200, set.Count);
        Assert.Equal(199, await set.FindRankAsync(Text("7")));
    }

    [Fact]
    public async Task A_read_ends_although_each_part_meets_an_edit_and_is_not_exact()
    {
        var (put, found) = (await BuildAsync(), 0);
        CollectionReader reader = new(_store, s_key, s_limits);
        await foreach (var part in reader.ReadAsync())
        {
            var set = Open(put);
            await set.SetAsync([new(Text("7"), found += part.Count)]);
            await CommitAsync(put = await StoredCollection.Of(set).SaveAsync(s_key));
        }

        Assert.Equal((200, true, false), (found, reader.IsComplete, reader.IsExact));
    }

    [Fact]
    public async Task A_read_of_a_replaced_collection_is_incomplete()
    {
        await BuildAsync();
        CollectionReader reader = new(_store, s_key, s_limits);
        await foreach (var _ in reader.ReadAsync())
        {
            await BuildAsync();
        }

        Assert.False(reader.IsComplete);
    }

    [Fact]
    public async Task A_missing_page_is_damage()
    {
        await _store.CommitOneAsync(new(ChangeKind.Delete, PageKeys.Page((await BuildAsync()).Collection, 1)), default);

        var failure = await Assert.ThrowsAsync<StoreFailedException>(async () =>
            await new CollectionReader(_store, s_key, s_limits).ReadAsync().CountAsync()
        );
        Assert.True(failure.IsDamaged);
    }

    [Fact]
    public async Task A_copy_whose_claim_is_lost_writes_no_page()
    {
        var claim = Marks.ClaimOf(new Marks("move").Of(s_key));
        await new CopyClaim(claim, _store, TimeProvider.System).RunAsync(
            () => Task.FromResult(false),
            async isHeld =>
            {
                await _store.CommitOneAsync(Marks.Put(claim), default);
                await Assert.ThrowsAsync<StoreFailedException>(async () =>
                    await new PageCalls(_store, isHeld).UploadAsync([Marks.Put(PageKeys.Page(1, 1))])
                );
            }
        );

        Assert.Equal(StoreStatus.Exists, (await _store.CheckAsync(Marks.Absent(claim), default)).Status);
    }

    private static ReadOnlyMemory<byte> Text(string text) => Encoding.ASCII.GetBytes(text);

    private PagedSortedSet Open(PagedPut put) => (PagedSortedSet)new StoredCollection(s_key, put.Kind, put.Root, Context).Value;

    private async Task<PagedPut> BuildAsync(params List<ReadOnlyMemory<byte>>[] moreParts)
    {
        CollectionBuilder builder = new(s_key, EntryKind.SortedSet, Context);
        CollectionPacker packer = new(EntryKind.SortedSet);
        foreach (var part in moreParts.Prepend([.. Enumerable.Range(0, 400).Select(index => Text($"{index / 2}"))]))
        {
            packer.Add(part);
            await builder.AddAsync(packer.Take());
        }

        var put = await builder.FinishAsync();
        await CommitAsync(put);
        return put;
    }

    private async Task CommitAsync(PagedPut put) =>
        await Context.Calls.UploadAsync([
            new(ChangeKind.Put, s_key) { EntryKind = put.Kind, Value = new(put.Root) },
            .. put.Changes,
        ]);
}
