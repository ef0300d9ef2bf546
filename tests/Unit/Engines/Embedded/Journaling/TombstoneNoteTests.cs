using System.Globalization;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests.Journaling;

/// <summary>A start knows from the last stop whether a save must look for a tombstone. An operator's logout must hold in any case.</summary>
public sealed class TombstoneNoteTests : IDisposable
{
    private static readonly SessionKey s_tombstone = RecordFamilies.Tombstone.KeyOf(Key("ended").Utf8.Span);

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_logout_from_ahead_holds_through_stops_and_after_a_crash()
    {
        await using var store = _folder.Open();
        var endMs = await EndSessionAsync(store);
        using var crashed = _folder.Copy();
        await store.DisposeAsync();

        Assert.Contains($"-{endMs}-", Assert.Single(NotesIn(_folder)), StringComparison.Ordinal);
        Assert.Empty(NotesIn(crashed));
        foreach (var folder in (DataFolder[])[_folder, _folder, crashed, crashed])
        {
            Assert.Equal(StoreStatus.Exists, await SaveAsync(folder, endMs));
        }
    }

    [Fact]
    public async Task A_note_that_an_older_version_has_left_behind_does_not_count()
    {
        await _folder.Open().DisposeAsync();
        var outdated = Assert.Single(NotesIn(_folder));
        long endMs;
        await using (var store = _folder.Open())
        {
            Assert.Empty(NotesIn(_folder));
            endMs = await EndSessionAsync(store);
        }

        File.Move(Assert.Single(NotesIn(_folder)), outdated);

        Assert.Equal(StoreStatus.Exists, await SaveAsync(_folder, endMs));
    }

    [Fact]
    public async Task A_start_believes_the_note_and_looks_for_no_tombstone()
    {
        long endMs;
        await using (var store = _folder.Open())
        {
            endMs = await EndSessionAsync(store);
        }

        var note = Assert.Single(NotesIn(_folder));
        var generation = long.Parse(Path.GetFileName(note).Split('-')[0], CultureInfo.InvariantCulture);
        File.Delete(note);
        TombstoneNote.Write(Path.GetDirectoryName(note)!, generation, endMs: 0);

        Assert.Equal(StoreStatus.Ok, await SaveAsync(_folder, endMs));
    }

    [Fact]
    public async Task A_note_with_a_damaged_time_does_not_count()
    {
        long endMs;
        await using (var store = _folder.Open())
        {
            endMs = await EndSessionAsync(store);
        }

        var note = Assert.Single(NotesIn(_folder));
        File.Move(note, note.Replace($"-{endMs}-", $"-{endMs / 10}-", StringComparison.Ordinal));

        Assert.Equal(StoreStatus.Exists, await SaveAsync(_folder, endMs));
    }

    private static string[] NotesIn(DataFolder folder) =>
        Directory.GetFiles(Path.Combine(folder.Data, "journal"), "*.tombstones");

    private static async Task<long> EndSessionAsync(EmbeddedSessionStore store)
    {
        var endMs = store.NowMs + Tombstone.OperatorLeadMs + Tombstone.RetentionMs;
        await store.Commit(Put(s_tombstone, "4", endMs));
        return endMs;
    }

    /// <summary>Starts the store, and saves the session just before the tombstone's time.</summary>
    private static async Task<StoreStatus> SaveAsync(DataFolder folder, long endMs)
    {
        await using var store = folder.Open();
        Change guard = new(ChangeKind.Check, s_tombstone, Condition.Absent) { IgnoresUpToMs = endMs - 1 };
        return await store.Commit(Put(Key("ended"), "slow page"), guard);
    }
}
