using System.Globalization;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>Replaces the files of a store by repaired ones. After an interruption at any point, a second repair completes the work.</summary>
/// <remarks>
/// The new store grows in <c>repair-in-progress/new</c>, while the old one is untouched. The rename of the outer folder to
/// <c>repair-ready</c> commits the repair. That folder takes the old files, gives up the new ones, and becomes <c>damaged-TIME</c>.
/// </remarks>
internal sealed class RepairSwap(string data)
{
    private const string NewName = "new";

    /// <summary>FORMAT leaves first and returns last, so that no release opens a mixture.</summary>
    private static readonly string[] s_parts = [FormatFile.Name, DataDirectory.DatabaseName, DataDirectory.JournalName];

    private readonly string _building = Path.Combine(data, "repair-in-progress");
    private readonly string _ready = Path.Combine(data, "repair-ready");

    public bool IsCommitted => AtomicFile.IsThere(_ready);

    /// <summary>Returns the empty folder for the new store.</summary>
    public string Begin()
    {
        Discard();
        AtomicFile.MakePrivateFolder(_building);
        AtomicFile.MakePrivateFolder(Path.Combine(_building, NewName));
        return Path.Combine(_building, NewName);
    }

    /// <summary>Removes a new store that was not committed.</summary>
    public void Discard()
    {
        if (Directory.Exists(_building))
        {
            Directory.Delete(_building, recursive: true);
        }
    }

    /// <summary>The server must own the files even if root has made them. It gets the outer folder last.</summary>
    public void Commit()
    {
        foreach (string path in Directory.GetFileSystemEntries(_building, "*", SearchOption.AllDirectories).Append(_building))
        {
            Platform.Current.CopyOwner(data, path);
        }

        Move(_building, _ready);
    }

    /// <summary>The renames that are left after the commit, in their order.</summary>
    public List<(string From, string To)> PlanMoves()
    {
        string[] due = Array.FindAll(s_parts, part => AtomicFile.IsThere(Path.Combine(_ready, NewName, part)));
        return
        [
            .. due.Select(part => (From: Path.Combine(data, part), To: Path.Combine(_ready, part)))
                .Where(move => AtomicFile.IsThere(move.From)),
            .. Enumerable.Reverse(due).Select(part => (Path.Combine(_ready, NewName, part), Path.Combine(data, part))),
        ];
    }

    /// <summary>Returns the folder with the old files.</summary>
    public string Finish(DateTimeOffset now)
    {
        PlanMoves().ForEach(move => Move(move.From, move.To));
        if (Directory.Exists(Path.Combine(_ready, NewName)))
        {
            Directory.Delete(Path.Combine(_ready, NewName));
        }

        string name = Path.Combine(
            data,
            string.Create(CultureInfo.InvariantCulture, $"damaged-{now.UtcDateTime:yyyy-MM-dd'T'HHmmss'Z'}")
        );
        string kept = name;
        for (int number = 2; Path.Exists(kept); number++)
        {
            kept = $"{name}-{number}";
        }

        Move(_ready, kept);
        return kept;
    }

    private static void Move(string from, string to)
    {
        Directory.Move(from, to); // it also renames a file
        AtomicFile.SyncFolder(Path.GetDirectoryName(to)!);
        AtomicFile.SyncFolder(Path.GetDirectoryName(from)!);
    }
}
