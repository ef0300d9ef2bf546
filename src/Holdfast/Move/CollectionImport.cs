using Holdfast.Move.Old;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Move;

/// <summary>Uploads the pages of a large collection of the old store, and returns the changes for the commit that makes it visible.</summary>
/// <remarks>
/// The import waits for the cutover, because direct clients change the old store until then. Serving during the import would need
/// a durable log of edits, which all instances lay over each read. Each failure is a <see cref="StoreFailedException"/>.
/// </remarks>
internal sealed class CollectionImport(OldStore old, Intake intake, PageCalls calls)
{
    /// <summary>Each part rewrites all pages. This takes a million session ids at once.</summary>
    private const long MaxPartBytes = 112 * 1024 * 1024;

    private const long SmallPartBytes = 4 * 1024 * 1024;

    public async Task<List<Change>> ReadItemsAsync(SessionKey key, OldEntry entry)
    {
        if (
            intake.WhyNoNewPages() is not null
            && entry.Bytes <= 2L * intake.MostValueBytes
            && await ReadWholeAsync(key) is { } whole
        )
        {
            return [intake.PutOf(key, whole.Kind, whole.Bytes, entry.EndsAtMs)];
        }

        intake.DemandPages();
        var paged = await BuildAsync(key, new(old, key, entry, needsFence: true));
        return [intake.PutOf(key, paged.Kind, paged.Root, entry.EndsAtMs), .. paged.Changes];
    }

    /// <summary>Copies pages as they are. Only the root's key can open them.</summary>
    /// <param name="rootCursor">The cursor with which the old store has exported the root.</param>
    public async Task<List<Change>> ReadSealedAsync(int database, long rootCursor, SealedEntry root, long collection)
    {
        intake.DemandPages();
        var (upload, cursor, bytes) = (new PageUpload(collection, calls), 0L, 0L);
        Change owner;
        do
        {
            (var pages, var lastNumber, cursor) = await old.ExportPagesAsync(collection, cursor);
            if (lastNumber < 0)
            {
                throw new StoreFailedException(
                    $"{old.Name} has deleted a large collection, or has not checked it since a repair: send TYPE for each large collection"
                );
            }

            bytes += pages.Sum(page => (long)page.Bytes.Length);
            owner = new PageOwner(database, root.Name, lastNumber) { Bytes = bytes }.ToPut(collection);
            await upload.WriteAsync([
                owner,
                .. pages.Select(page => new Change(ChangeKind.Put, PageKeys.Page(collection, page.Number))
                {
                    Value = new(page.Bytes),
                    IsRecord = true,
                }),
            ]);
        } while (cursor != 0);

        // Each edit rewrites the root. Pages of two versions would make a damaged collection.
        return (await old.ExportAsync(database, rootCursor)).Entries.Any(now => now.Bytes.SequenceEqual(root.Bytes))
            ? [owner, .. upload.LastChanges]
            : throw Changed();

        StoreFailedException Changed() =>
            new($"a large collection has changed in {old.Name} during its copy: point all programs at the new Holdfast");
    }

    private async Task<OldContent?> ReadWholeAsync(SessionKey key) =>
        await old.ReadAllAsync(
                Databases.DatabaseOf(key.Utf8.Span)!.Value,
                [Databases.NameOf(key).ToArray()],
                needsFence: true,
                WholeLimit.None
            )
            .SingleAsync()
            is [var (_, entry)]
            ? entry.Content
            : null;

    private async Task<PagedPut> BuildAsync(SessionKey key, OldCollection source)
    {
        CollectionBuilder builder = new(key, source.Kind, new(calls, IMemoryMeter.None, intake.Pages!));
        var partBytes = source.Kind == EntryKind.List ? 0 : MaxPartBytes;
        var (part, hasLargeMemory) = (new CollectionPacker(source.Kind), false);
        try
        {
            await foreach (var chunk in source.ReadAsync())
            {
                part.Add(chunk);
                var bytes = part.Size + ((long)part.Items * CollectionBuilder.SortBytesPerItem);
                if (bytes > SmallPartBytes && !hasLargeMemory)
                {
                    await old.Copies.LargeMemory.WaitAsync();
                    hasLargeMemory = true;
                }

                await (bytes > partBytes ? builder.AddAsync(part.Take()) : default);
            }

            await (part.Items > 0 ? builder.AddAsync(part.Take()) : default);
            return await builder.FinishAsync();
        }
        finally
        {
            if (hasLargeMemory)
            {
                old.Copies.LargeMemory.Release();
            }
        }
    }
}
