using System.Text;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>The file <c>FORMAT</c> of a data folder. Its one line says which versions can open the store.</summary>
public sealed class FormatFile(string folder)
{
    public const string Name = "FORMAT";

    /// <summary>The first format with encrypted entries. docs/operate/upgrading.md#formats lists all formats.</summary>
    public const int Encrypted = 2;

    /// <summary>The first format in which the journal takes the place of RocksDB's log.</summary>
    public const int WithJournal = 5;

    /// <summary>The format of each new backup: <see cref="Newest"/> without the journal.</summary>
    public const int OfBackups = 8;

    /// <summary>A data folder gets this format when it is opened for writes.</summary>
    public const int Newest = 9;

    private const string Prefix = "holdfast embedded store, format ";

    public string Path { get; } = System.IO.Path.Combine(folder, Name);

    /// <summary>The number that was read or written last.</summary>
    public int Current { get; private set; }

    public static bool HasJournal(int format) => format is WithJournal or 7 or Newest;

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
            || (version > Newest && !text.EndsWith('\n')) // damage has turned the line end into a digit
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
