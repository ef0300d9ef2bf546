using System.Buffers;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <summary>One commit together with the marks of its keys. Afterwards, <see cref="Mark.Drops"/> tells which writes were dropped.</summary>
/// <param name="endsAtMs">The end of the marks that it sets.</param>
internal sealed class MarkedCommit(StoreCalls calls, Change[] changes, List<Mark> marks, long endsAtMs)
{
    /// <summary>Each further attempt needs a mark that has come or gone since the one before.</summary>
    private const int Attempts = 16;

    private static readonly ReadOnlySequence<byte> s_value = new("1"u8.ToArray());

    /// <summary>Once the first of several steps has begun, the transaction must not run again. So each step waits for the storage itself.</summary>
    private bool _isInSteps;

    /// <summary>True if the storage had no room for marks. A logout must work on a full disk, so it goes on without them.</summary>
    public bool HasLeftOutMarks { get; private set; }

    /// <summary>For a store with atomic commits. It first assumes that no key is marked, so a usual write is one call.</summary>
    public async ValueTask<WriteResult> RunAtOnceAsync()
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var result = await CommitAsync([.. RemainingChanges(), .. MarkChanges(), .. MarkChecks()]);
            if (result.Status == StoreStatus.OutOfSpace && !HasLeftOutMarks && IsOnlyLogout())
            {
                HasLeftOutMarks = true;
                continue;
            }

            if (!IsConflict(result))
            {
                return result;
            }

            var assumed = marks.ConvertAll(mark => mark.IsPresent);
            if (await ReadAsync(marks.Where(mark => mark.IsGuard)) is { } failure)
            {
                return failure;
            }

            var isAsAssumed = assumed.SequenceEqual(marks.Select(mark => mark.IsPresent));
            var hasConditions = Array.Exists(changes, change => change.Condition != Condition.Always);
            if ((isAsAssumed && hasConditions) || marks.Exists(mark => mark.Stops))
            {
                return result;
            }
        }

        return WriteResult.Unavailable("other clients keep deleting and creating the key of a write");
    }

    /// <summary>For a store that applies changes one by one.</summary>
    /// <remarks>
    /// A logout writes the mark, and then deletes. A write reads the mark before and after it writes. If the second read finds none,
    /// the delete is still to come, and removes the value. If it finds one, the write removes its value itself.
    /// </remarks>
    public async ValueTask<WriteResult> RunInStepsAsync()
    {
        var ofWrites = marks.FindAll(mark => mark.Use != MarkUse.Set);
        if ((await ReadAsync(ofWrites) ?? await FindObstacleAsync()) is { } obstacle)
        {
            return obstacle;
        }

        _isInSteps = true;
        var removed = await CommitAsync([
            .. ofWrites.Where(mark => mark.IsPresent && mark.Use == MarkUse.Remove).Select(Removal),
        ]);
        if (removed.Status != StoreStatus.Ok)
        {
            return removed;
        }

        // The deletes follow even without their marks, so that as many logouts as possible hold.
        var marked = await CommitAsync([.. marks.Where(mark => mark.Use == MarkUse.Set).Select(Setting)]);
        HasLeftOutMarks = marked.Status == StoreStatus.OutOfSpace;
        var committed = await CommitAsync([.. RemainingChanges()]);

        // A write that has failed may still have taken effect.
        var undone = IsConflict(committed) ? WriteResult.Ok : await UndoOvertakenAsync(ofWrites.FindAll(mark => !mark.Drops));
        if (committed.Status != StoreStatus.Ok)
        {
            return committed;
        }

        return marked.Status == StoreStatus.Ok || HasLeftOutMarks ? undone : marked;
    }

    private static bool IsConflict(WriteResult result) => result.Status is StoreStatus.Exists or StoreStatus.NotFound;

    private static Change Removal(Mark mark) => new(ChangeKind.Delete, mark.Key);

    private Change Setting(Mark mark) => new(ChangeKind.Put, mark.Key) { Value = s_value, EndsAtMs = endsAtMs };

    private bool IsOnlyLogout() =>
        marks.Exists(mark => mark.Use == MarkUse.Set)
        && !Array.Exists(RemainingChanges(), change => change.Kind is ChangeKind.Put or ChangeKind.Renew);

    /// <summary>Of a dropped write, only its condition remains.</summary>
    private Change[] RemainingChanges()
    {
        Change[] remaining = [.. changes];
        foreach (var mark in marks.Where(mark => mark.Drops))
        {
            remaining[mark.Place] = remaining[mark.Place] with { Kind = ChangeKind.Check, Value = default };
        }

        return remaining;
    }

    private IEnumerable<Change> MarkChanges() =>
        marks
            .Where(mark => mark.Use == MarkUse.Set && !HasLeftOutMarks)
            .Select(Setting)
            .Concat(marks.Where(mark => mark.Use == MarkUse.Remove).Select(Removal));

    private IEnumerable<Change> MarkChecks() =>
        marks
            .Where(mark => mark.IsGuard)
            .Select(mark => new Change(ChangeKind.Check, mark.Key, mark.IsPresent ? Condition.Present : Condition.Absent));

    /// <summary>Without an atomic commit, conditions are checked first. A request that fails must leave the marks as they are.</summary>
    private async ValueTask<WriteResult?> FindObstacleAsync()
    {
        if (marks.Exists(mark => mark.Stops))
        {
            return WriteResult.Exists;
        }

        foreach (var mark in marks.Where(mark => mark.IsPresent || mark.Use == MarkUse.Set))
        {
            var change = changes[mark.Place];
            if (change.Condition is not (Condition.Absent or Condition.Present))
            {
                continue;
            }

            var found = await FindAsync(change.Key);
            if (found.Status != (change.Condition == Condition.Present ? StoreStatus.Ok : StoreStatus.NotFound))
            {
                return found.Status == StoreStatus.Ok ? WriteResult.Exists : found;
            }
        }

        return null;
    }

    /// <summary>Deletes the keys that were marked while they were being written.</summary>
    private async ValueTask<WriteResult> UndoOvertakenAsync(List<Mark> written)
    {
        if (await ReadAsync(written) is { } failure)
        {
            return failure;
        }

        var overtaken = written.Where(mark => mark.IsPresent);
        return await CommitAsync([.. overtaken.Select(mark => new Change(ChangeKind.Delete, changes[mark.Place].Key))]);
    }

    /// <summary>Returns the failure of the storage, or null.</summary>
    private async ValueTask<WriteResult?> ReadAsync(IEnumerable<Mark> asked)
    {
        foreach (var mark in asked)
        {
            var found = await FindAsync(mark.Key);
            if (found.Status is not (StoreStatus.Ok or StoreStatus.NotFound))
            {
                return found;
            }

            mark.IsPresent = found.Status == StoreStatus.Ok;
        }

        return null;
    }

    private async ValueTask<WriteResult> FindAsync(SessionKey key)
    {
        EntryResult read;
        do
        {
            read = await calls.ReadAsync(key, CancellationToken.None);
            read.Entry?.Value.Dispose();
        } while (_isInSteps && await calls.TryAgainAsync(StoreOperation.Read, read.Result, key));

        return read.Result;
    }

    private async ValueTask<WriteResult> CommitAsync(Change[] part)
    {
        if (part.Length == 0)
        {
            return WriteResult.Ok;
        }

        WriteResult result;
        do
        {
            result = await calls.CommitAsync(part);
        } while (_isInSteps && await calls.TryAgainAsync(StoreCalls.OperationOf(part), result, part[0].Key));

        return result;
    }
}
