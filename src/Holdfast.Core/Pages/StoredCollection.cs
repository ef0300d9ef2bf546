using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>Connects a <see cref="PagedCollection"/> to the entries of a store. docs/internals/design/entries.md has the reasons.</summary>
/// <remarks>The entry of its key has the collection's id, the secret of its pages, and then the root of <see cref="PageFormat"/>.</remarks>
public sealed class StoredCollection : IPageSource
{
    private const int HeadBytes = EntryKinds.CollectionIdBytes + PageCipher.SecretBytes;

    /// <summary>A larger read would hold up those of other clients.</summary>
    private const int PagesPerRead = 256;

    /// <summary>A larger read would push the pages of the usual commands out of the cache.</summary>
    private const int MaxCachedRead = 16;

    /// <summary>Further pages of a commit stay in memory only in their encrypted form.</summary>
    private const int MaxCachedWrite = 2048;

    private readonly SessionKey _key;
    private readonly ReadOnlyMemory<byte> _head;
    private readonly PageContext _context;

    /// <param name="entry">The value of the key. It must not change while the collection is in use.</param>
    public StoredCollection(SessionKey key, EntryKind kind, ReadOnlyMemory<byte> entry, PageContext context)
    {
        (_key, _context) = (key, context);
        _head = entry.Length >= HeadBytes ? entry[..HeadBytes] : throw new DamagedValueException();
        Id = BinaryPrimitives.ReadInt64LittleEndian(_head.Span);
        Value = PagedCollection.Open(kind, entry[HeadBytes..], new(this, context.Meter, context.Limits));
    }

    public long Id { get; }

    public PagedCollection Value { get; }

    private long Bytes => Value.Trees.Sum(tree => tree.Top.Bytes);

    public static StoredCollection Create(SessionKey key, EntryKind kind, PageContext context) =>
        new(key, kind, RandomNumberGenerator.GetBytes(HeadBytes), context);

    public static StoredCollection Of(PagedCollection value) => (StoredCollection)value.Pager.Source;

    public PageOwner OwnerAt(SessionKey key) => PageOwner.Of(key, Value.Pager.LastNumber) with { Bytes = Bytes };

    /// <summary>Ends the use of the value. The commit must demand that the root is still the one that was read.</summary>
    /// <param name="key">Another one after a rename.</param>
    /// <param name="writesOwner">True to write the owner's record even if it stays the same.</param>
    public async ValueTask<PagedPut> SaveAsync(SessionKey key, bool writesOwner = false)
    {
        var random = new byte[Cipher.NonceBytes];
        Nonces.Draw(random);
        var writes = await Value.SaveAsync(stamp: BitConverter.ToInt64(random));
        var cipher = CreateCipher();
        List<Change> changes = [.. writes.Deletes.Select(number => ChangeOf(ChangeKind.Delete, number))];
        for (var index = writes.Puts.Count - 1; index >= 0; index--)
        {
            var ((number, _), page) = writes.Puts[index];
            Invariant.Check(number <= Value.Pager.LastNumber); // the sweeper looks no further
            changes.Add(ChangeOf(ChangeKind.Put, number) with { Value = new(cipher.Encrypt(number, page)) });
            if (index < MaxCachedWrite)
            {
                _context.Meter.Hold(page.Length);
            }
            else
            {
                writes.Puts.RemoveAt(index);
            }
        }

        if (writesOwner || key != _key || Value.Pager.HasGrown || StepOf(Bytes) != StepOf(Value.Pager.OpenedBytes))
        {
            changes.Add(OwnerAt(key).ToPut(Id));
        }

        return new(Id, Value.Kind.ToPaged(), [.. _head.Span, .. writes.Root], changes, writes);
    }

    /// <summary>Returns whichever version of a page is stored; null for none.</summary>
    public async ValueTask<byte[]?> ReadAnyVersionAsync(long number)
    {
        using var stored = (await _context.Calls.ReadAsync([PageKeys.Page(Id, number)]))[0]?.Value;
        var cipher = CreateCipher();
        return stored is null ? null : cipher.Decrypt(number, stored.ToMemory().Span);
    }

    async ValueTask<ReadOnlyMemory<byte>[]> IPageSource.ReadAsync(IReadOnlyList<PageAddress> addresses)
    {
        var pages = new ReadOnlyMemory<byte>[addresses.Count];
        (List<int> missing, var bytes) = ([], 0L);
        for (var index = 0; index < pages.Length; index++)
        {
            pages[index] = _context.Cache?.Find(Id, addresses[index]);
            bytes += pages[index].Length;
            if (pages[index].IsEmpty)
            {
                missing.Add(index);
            }

            if (missing.Count == PagesPerRead || (missing.Count > 0 && index == pages.Length - 1))
            {
                bytes += await ReadMissingAsync(addresses, missing, pages);
                missing.Clear();
            }
        }

        await _context.Calls.PauseAsync(bytes);
        return pages;
    }

    /// <summary>Fills some places of <paramref name="pages"/> in one round trip. Returns the size of those pages.</summary>
    private async ValueTask<long> ReadMissingAsync(
        IReadOnlyList<PageAddress> addresses,
        List<int> missing,
        ReadOnlyMemory<byte>[] pages
    )
    {
        var (cache, bytes) = (addresses.Count <= MaxCachedRead ? _context.Cache : null, 0L);
        var entries = await _context.Calls.ReadAsync(missing.ConvertAll(index => PageKeys.Page(Id, addresses[index].Number)));
        try
        {
            for (var read = 0; read < entries.Length; read++)
            {
                var address = addresses[missing[read]];
                var page = entries[read] is { } entry
                    ? CreateCipher().Decrypt(address.Number, entry.Value.ToMemory().Span)
                    : null;
                if (page is null || PageFormat.StampOf(page) != address.Stamp)
                {
                    throw await _context.Calls.ExplainStalePageAsync(_key);
                }

                (pages[missing[read]], bytes) = (page, bytes + page.Length);
                cache?.Add(Id, address, page);
            }

            return bytes;
        }
        finally
        {
            Array.ForEach(entries, entry => entry?.Value.Dispose());
        }
    }

    /// <summary>The owner's record follows the size in steps of 5 %, so that few edits rewrite it.</summary>
    private static int StepOf(long bytes) => (int)Math.Log(bytes + 1, newBase: 1.05);

    private PageCipher CreateCipher() => new(_head[EntryKinds.CollectionIdBytes..]);

    private Change ChangeOf(ChangeKind kind, long number) => new(kind, PageKeys.Page(Id, number)) { IsRecord = true };
}
