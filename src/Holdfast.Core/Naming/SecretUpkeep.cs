using Holdfast.Frameworks;
using Holdfast.Peers;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Naming;

/// <summary>Gives the present secret to older values in the background, and counts the values that have another one.</summary>
/// <remarks>As in <see cref="NameUpkeep"/>, a read only queues its key. With listing, the search reads the values that nobody uses.</remarks>
public sealed class SecretUpkeep
{
    private const int ReadsAtOnce = 16;

    // Each rest lasts so many times as long as the work before it.
    private const int RestAfterPage = 4;
    private const int RestAfterSearch = 20;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_leastRest = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_restWithoutSecret = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_restWhenComplete = TimeSpan.FromMinutes(10);

    private readonly NameQueue _outdated = new();
    private readonly Capabilities _store;
    private readonly RecordStore _records;
    private readonly ValueSecrets _secrets;
    private readonly SecretChoice _choice;
    private readonly Roster _roster;
    private readonly TimeProvider _time;
    private volatile SecretReport? _report;

    /// <summary>The secret that was in use during the last search, unless that has found a value with an older one.</summary>
    private volatile uint _completeMark;

    private SecretUpkeep(IEntryStore store, SessionRecognizer recognizer, Roster roster, TimeProvider time)
    {
        (_store, _records, _secrets) = (store.Capabilities, new(store), store.Capabilities.KeyNames!.Secrets);
        (_choice, _roster, _time) = (new(_secrets, _records, roster, time), roster, time);
        _secrets.NoteOutdated = (key, kind, bytes) =>
        {
            var value =
                bytes is { } stored && recognizer.MayBeSession(key) ? ValueView.Of(kind, stored) : ValueView.OfUnread(kind);
            var needsSecret = recognizer.RulesOutSession(key, value);
            if (needsSecret)
            {
                _outdated.Add(key);
            }

            return needsSecret;
        };
    }

    /// <summary>Null until the first search has ended.</summary>
    public SecretReport? Report => _report;

    public bool HasSecret => !_secrets.IsEmpty;

    /// <summary>Whether the file has older secrets, and a whole search has found only values with the first one.</summary>
    public bool HasUnusedSecrets => _secrets.Marks.Count() > 1 && _completeMark == _secrets.Marks.First();

    /// <summary>Whether new values get a secret.</summary>
    public bool IsSealing => _secrets.SealingMark != 0;

    /// <summary>Whether new values do not get the first secret of the file, because another instance lacks it.</summary>
    public bool WaitsForPeers => _choice.HasAskedPeers && _secrets.SealingMark != _secrets.Marks.FirstOrDefault();

    /// <summary>Call this before the store serves clients. Returns null for a store that does not encrypt.</summary>
    public static SecretUpkeep? For(IEntryStore store, SessionRecognizer recognizer, Roster roster, TimeProvider time) =>
        store.Capabilities.KeyNames is null ? null : new(store, recognizer, roster, time);

    /// <summary>They last as long as the service.</summary>
    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops()
    {
        yield return ("search for secrets", KeepSearchingAsync);
        if (!_secrets.IsEmpty)
        {
            yield return ("choice of the secret", _choice.RunAsync);
            yield return ("older values", SealReadValuesAsync);
        }
    }

    /// <summary>Deletes the values that no running instance can read, and returns their number.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task<long> DropLockedAsync(bool onlyCounts, CancellationToken cancellationToken)
    {
        var (dropped, left, instances) = (0L, 0L, _roster.ReadRows());
        (await KeyWalk.RunAsync(_store, database: null, DropAsync, cancellationToken)).ThrowIfFailed();
        _report = onlyCounts ? _report : (_report ?? new()) with { Locked = left };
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
            (dropped, left) = (dropped + deleted, left + (page.Locked?.Count ?? 0) - deleted);
            return result;
        }
    }

    /// <summary>After a failure, a value gets its secret at its next read.</summary>
    private async Task SealReadValuesAsync(CancellationToken stopping)
    {
        while (true)
        {
            var keys = await _outdated.TakeAsync(stopping);
            if ((await _store.KeyNames!.AddSecretAsync(keys, stopping)).Status != StoreStatus.Ok)
            {
                await Task.Delay(s_pause, _time, stopping);
            }
        }
    }

    private async Task KeepSearchingAsync(CancellationToken stopping)
    {
        await _secrets.Choosing.WaitAsync(stopping);
        while (true)
        {
            var (began, mark, rest) = (_time.GetTimestamp(), _secrets.SealingMark, s_leastRest);
            try
            {
                // A storage on which no instance has ever used a secret has nothing to find.
                if (await _choice.ReadLastUsedAsync(stopping) != 0 || IsSealing)
                {
                    _report = await SearchAsync(stopping);
                    _completeMark = _report.OfOlderSecret == 0 ? mark : 0;
                    rest = _report == new SecretReport() ? s_restWhenComplete : rest;
                }
                else if (_roster.Own is null)
                {
                    await Task.Delay(Timeout.InfiniteTimeSpan, _time, stopping); // no other instance can change that
                }
                else
                {
                    rest = s_restWithoutSecret;
                }
            }
            catch (StoreFailedException)
            {
                // The store reports its failures itself.
            }

            rest += _time.GetElapsedTime(began) * RestAfterSearch;
            for (var since = _time.GetTimestamp(); _time.GetElapsedTime(since) < rest && mark == _secrets.SealingMark; )
            {
                await Task.Delay(s_leastRest, _time, stopping);
            }
        }
    }

    private async Task<SecretReport> SearchAsync(CancellationToken stopping)
    {
        var (found, since) = (new SecretReport(), _time.GetTimestamp());
        (await KeyWalk.RunAsync(_store, database: null, VisitAsync, stopping)).ThrowIfFailed();
        return found;

        async Task<WriteResult> VisitAsync(KeyPage page)
        {
            var outdated = page.OfOtherSecret ?? [];
            found = new(
                found.Locked + (page.Locked?.Count ?? 0),
                found.WithoutSecret + outdated.Count(entry => entry.Mark == 0),
                found.OfOlderSecret + outdated.Count(entry => entry.Mark != 0)
            );

            // The first search of a large store takes long, and the status must not be green meanwhile.
            _report = found.Locked > (_report?.Locked ?? 0) ? found : _report;
            foreach (var keys in outdated.Select(entry => entry.Key).OfType<SessionKey>().Chunk(ReadsAtOnce))
            {
                foreach (var entry in (await _records.ReadEntriesAsync(keys, withValues: true, stopping)).Entries ?? [])
                {
                    entry?.Value.Dispose();
                }
            }

            await Task.Delay(page.Cursor == 0 ? TimeSpan.Zero : _time.GetElapsedTime(since) * RestAfterPage, _time, stopping);
            since = _time.GetTimestamp();
            return WriteResult.Ok;
        }
    }
}
