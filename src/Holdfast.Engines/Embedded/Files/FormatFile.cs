using System.Text;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>The file <c>FORMAT</c> of a data folder. Its one line says which versions can open the store.</summary>
public sealed class FormatFile(string folder)
{
    public const string Name = "FORMAT";

    /// <summary>The format of a store with encrypted strings in database 0, which version 0.2 can read.</summary>
    public const int Encrypted = 2;

    /// <summary>The same files with hashes, sets or lists, with stored ids, or with other databases. Version 0.3 can read it.</summary>
    public const int WithCollections = 3;

    /// <summary>The same files with sorted sets, or with edits of large collections.</summary>
    public const int WithSortedSets = 4;

    /// <summary>The journal takes the place of RocksDB's log. Each start gives a store this format. A backup never has it.</summary>
    public const int WithJournal = 5;

    /// <summary>As <see cref="WithSortedSets"/>, with entries that version 0.4 cannot read. <see cref="NeededBy(KeyRange, EntryHeader)"/> knows which.</summary>
    public const int Extended = 6;

    /// <summary>The same with the journal. A store gets this format just before its first such entry.</summary>
    public const int ExtendedWithJournal = 7;

    /// <summary>As <see cref="Extended"/>, with values that need a secret. Version 0.7 cannot read those.</summary>
    public const int WithSecrets = 8;

    /// <inheritdoc cref="ExtendedWithJournal"/>
    public const int WithSecretsAndJournal = 9;

    public const int Newest = WithSecretsAndJournal;

    private const string Prefix = "holdfast embedded store, format ";

    public string Path { get; } = System.IO.Path.Combine(folder, Name);

    /// <summary>The number that was read or written last.</summary>
    public int Current { get; private set; }

    public bool IsExtended => Current >= Extended;

    /// <summary>The format that this store has, or will have, with a journal.</summary>
    public int Journaled => AddJournalTo(Current);

    /// <summary>The newest format that the table files of this store can have.</summary>
    public int OfTables =>
        Current >= WithSecrets ? WithSecrets
        : IsExtended ? Extended
        : WithSortedSets;

    public static int AddJournalTo(int format) =>
        format >= WithSecrets ? WithSecretsAndJournal
        : format >= Extended ? ExtendedWithJournal
        : WithJournal;

    public static bool HasJournal(int format) => format is WithJournal or ExtendedWithJournal or WithSecretsAndJournal;

    /// <summary>The oldest format whose table files can hold an entry.</summary>
    public static int NeededBy(KeyRange range, ReadOnlySpan<byte> entry) =>
        Math.Max(AddedExpiry.IsIn(entry) ? Extended : 0, NeededBy(range, EntryKey.HeaderOf(entry)));

    /// <inheritdoc cref="NeededBy(KeyRange, ReadOnlySpan{byte})"/>
    public static int NeededBy(KeyRange range, EntryHeader header) =>
        header.SecretMark != 0 ? WithSecrets
        : range.IsHigh ? Extended
        : NeededByKind(range, header);

    private static int NeededByKind(KeyRange range, EntryHeader header) =>
        header.Kind switch
        {
            EntryKind.Bytes when !header.NeedsVersion2 && range.Database is null or 0 => Encrypted,
            EntryKind.Bytes or EntryKind.Hash or EntryKind.Set or EntryKind.List => header.IsEdit
                ? WithSortedSets
                : WithCollections,
            EntryKind.SortedSet => WithSortedSets,
            EntryKind.PagedHash or EntryKind.PagedSet or EntryKind.PagedList or EntryKind.PagedSortedSet => Extended,
        };

    /// <exception cref="StoreOpenException">The file is not ours, or names a format that is too new.</exception>
    public int Read() =>
        Parse(File.ReadAllText(Path))
        ?? throw new StoreOpenException(
            $"{Path}: is not the FORMAT file of a Holdfast store. Nothing was changed. {StoreDamage.Remedy}"
        );

    /// <summary>Returns null for a damaged text.</summary>
    /// <exception cref="StoreOpenException">It names a format that is too new.</exception>
    public int? Parse(string text)
    {
        string line = text.TrimEnd('\n', '\r');
        if (
            !line.StartsWith(Prefix, StringComparison.Ordinal)
            || !int.TryParse(line.AsSpan(Prefix.Length), out int version)
            || version < 1
        )
        {
            return null;
        }

        if (version > Newest)
        {
            throw new StoreOpenException(
                $"{Path}: the store has format {version} and this version of Holdfast reads up to {Newest}. "
                    + "Nothing was changed. Use the version that wrote it, or a newer one."
            );
        }

        return Current = version;
    }

    /// <summary>Makes the folder a store: the last step of making, converting or restoring one.</summary>
    public void Write(int format)
    {
        AtomicFile.Write(Path, Encoding.UTF8.GetBytes(Prefix + format + "\n"));
        Current = format;
    }
}
