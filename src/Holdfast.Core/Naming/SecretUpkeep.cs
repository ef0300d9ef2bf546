using System.Runtime.InteropServices;
using Holdfast.Frameworks;
using Holdfast.Peers;
using Holdfast.Records;
using Holdfast.Sessions;

namespace Holdfast.Naming;

/// <summary>Chooses the secret for new values, adds it to older values when they are read, and finds the values whose secret is lost.</summary>
/// <remarks>
/// A record has the mark of each secret that the storage has been used with. So only an instance that lacks one of them has to search.
/// </remarks>
internal sealed class SecretUpkeep
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_round = TimeSpan.FromMinutes(1);

    private readonly NameQueue _unsealed = new();
    private readonly Capabilities _store;
    private readonly RecordStore _records;
    private readonly ValueSecrets _secrets;
    private readonly Roster _roster;
    private readonly TimeProvider _time;
    private long _locked;

    private SecretUpkeep(IEntryStore store, SessionRecognizer recognizer, Roster roster, TimeProvider time)
    {
        (_store, _records, _secrets) = (store.Capabilities, new(store), store.Capabilities.KeyNames!.Secrets);
        (_roster, _time) = (roster, time);
        _secrets.NoteUnsealed = (key, kind) =>
        {
            // Only a write has the value at hand to tell a session from another string or hash.
            var isNoSession = kind.ToPacked() is not (EntryKind.Bytes or EntryKind.Hash) || !recognizer.MayBeSession(key);
            if (isNoSession)
            {
                _unsealed.Add(key);
            }

            return isNoSession;
        };
        FollowPeers();
    }

    /// <summary>The number of values that this instance cannot read, as of its last search.</summary>
    public long Locked => Volatile.Read(ref _locked);

    /// <summary>Whether new values get a secret.</summary>
    public bool IsSealing => _secrets.SealingMark != 0;

    /// <summary>Whether this instance has secrets, but shares none of them with all its peers.</summary>
    public bool WaitsForPeers => !_secrets.IsEmpty && _roster.ReadRows() is { } rows && Choose(_secrets.Marks, rows) == 0;

    /// <summary>Call this before the store serves clients. Returns null for a store that does not encrypt.</summary>
    public static SecretUpkeep? For(IEntryStore store, SessionRecognizer recognizer, Roster roster, TimeProvider time) =>
        store.Capabilities.KeyNames is null ? null : new(store, recognizer, roster, time);

    /// <summary>Returns the first of the marks that all instances have, or 0.</summary>
    /// <param name="instances">As <see cref="Roster.ReadRows"/>.</param>
    public static uint Choose(IEnumerable<uint> marks, IReadOnlyList<InstanceRow>? instances) =>
        marks.FirstOrDefault(mark => instances?.All(row => row.Knows(mark)) is true);

    /// <summary>They last as long as the service.</summary>
    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops()
    {
        yield return ("locked values", KeepCountingAsync);
        if (!_secrets.IsEmpty)
        {
            yield return ("secret of values", FollowPeersAsync);
            yield return ("older values", SealReadValuesAsync);
        }
    }

    /// <summary>Deletes the values that no running instance can read, and returns their number.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task<long> DropLockedAsync(bool onlyCounts, CancellationToken cancellationToken)
    {
        var (dropped, instances) = (0L, _roster.ReadRows());
        (await KeyWalk.RunAsync(_store, database: null, DropAsync, cancellationToken)).ThrowIfFailed();
        await CountAsync(cancellationToken);
        return dropped;

        async Task<WriteResult> DropAsync(KeyPage page)
        {
            List<UnlistedEntry> lost =
            [
                .. from locked in page.Locked ?? []
                where instances?.Any(row => row.Knows(locked.Mark)) is false
                select locked.Entry,
            ];
            var (result, deleted) = onlyCounts
                ? (WriteResult.Ok, lost.Count)
                : await _store.KeyNames!.DeleteAsync(lost, cancellationToken);
            dropped += deleted;
            return result;
        }
    }

    private static uint[] MarksIn(OwnRecord record) => [.. MemoryMarshal.Cast<byte, uint>(record.Bytes.AsSpan())];

    private void FollowPeers() => _secrets.SealingMark = Choose(_secrets.Marks, _roster.ReadRows());

    private async Task FollowPeersAsync(CancellationToken stopping)
    {
        await _roster.FirstRound.WaitAsync(stopping); // an instance that is alone has no rounds, and has made its choice
        while (true)
        {
            FollowPeers();
            await Task.Delay(s_pause, _time, stopping);
        }
    }

    /// <summary>After a failure, a value gets its secret at its next read.</summary>
    private async Task SealReadValuesAsync(CancellationToken stopping)
    {
        while (true)
        {
            var keys = await _unsealed.TakeAsync(stopping);
            if ((await _store.KeyNames!.AddSecretAsync(keys, stopping)).Status != StoreStatus.Ok)
            {
                await Task.Delay(s_pause, _time, stopping);
            }
        }
    }

    private async Task KeepCountingAsync(CancellationToken stopping)
    {
        while (true)
        {
            var rest = s_round;
            try
            {
                await CountAsync(stopping);
            }
            catch (StoreFailedException failure)
            {
                rest = failure.Result.IsOutage() ? s_pause : rest; // the store reports that itself
            }

            await Task.Delay(rest, _time, stopping);
        }
    }

    private async Task CountAsync(CancellationToken cancellationToken)
    {
        var record = await _records.ReadAsync(RecordFamilies.SecretMarks.Key, cancellationToken);
        var (before, locked) = (MarksIn(record), new Dictionary<uint, long>());
        if (before.Any(_secrets.Lacks))
        {
            (await KeyWalk.RunAsync(_store, database: null, CountPageAsync, cancellationToken)).ThrowIfFailed();
        }

        Volatile.Write(ref _locked, locked.Values.Sum());

        // A secret that nobody has, and that no value needs, is forgotten.
        var instances = _roster.ReadRows();
        uint[] marks =
        [
            .. before
                .Where(mark =>
                    !_secrets.Lacks(mark) || locked.ContainsKey(mark) || instances?.Any(row => row.Knows(mark)) is not false
                )
                .Union(_secrets.Marks),
        ];
        if (!marks.SequenceEqual(before))
        {
            await _records.TryCommitAsync(
                [record.Replace([.. MemoryMarshal.AsBytes(marks.AsSpan())], endsAtMs: 0)],
                cancellationToken
            );
        }

        Task<WriteResult> CountPageAsync(KeyPage page)
        {
            foreach (var (mark, _) in page.Locked ?? [])
            {
                locked[mark] = locked.GetValueOrDefault(mark) + 1;
            }

            return Task.FromResult(WriteResult.Ok);
        }
    }
}
