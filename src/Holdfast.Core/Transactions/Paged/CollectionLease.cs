using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Paged;

/// <summary>
/// Makes other instances leave some paged collections alone for a moment. The last writer has their pages in its cache, and would
/// otherwise win each race against another instance, and against a long read.
/// </summary>
/// <remarks>The lease only makes the race fair. Commits are correct without it, so it may expire or be lost at any time.</remarks>
internal sealed class CollectionLease(StoreGate gate, Request request) : IArbiter
{
    /// <summary>The first conflict under the local lock can still come from a local write that was on its way.</summary>
    private const int LossesWithout = 2;

    /// <summary>A lease lasts so many times as long as the lost attempt, which may have been cut short.</summary>
    private const int AttemptsPerLease = 4;

    private const int ShortestMs = 500;
    private const int LongestMs = 16_000;
    private const int LongestPauseMs = 20;

    private List<long> _wanted = [];
    private List<long> _held = [];
    private int _losses;
    private long _durationMs = ShortestMs;
    private long _attemptBeganMs = gate.Store.NowMs;
    private long _endsAtMs;

    /// <summary>After its expiry, the entry of a lease may be that of another request.</summary>
    private List<long> Held => _held.Count == 0 || gate.Store.NowMs < _endsAtMs ? _held : [];

    /// <summary>The ids of the collections that the present attempt has opened.</summary>
    public List<long> Opened { get; } = [];

    public void NoteLost()
    {
        if (Opened.Count > 0 && ++_losses >= LossesWithout)
        {
            _wanted = [.. Opened.Distinct()];
            _durationMs = Math.Clamp(AttemptsPerLease * (gate.Store.NowMs - _attemptBeganMs), _durationMs, LongestMs);
        }
    }

    /// <summary>For the commit of a collection: it ends the own lease, or else yields to that of another request.</summary>
    public Change ChangeFor(long collection) =>
        Held.Contains(collection) ? EndOf(collection) : new(ChangeKind.Check, PageKeys.Lease(collection), Condition.Absent);

    public void NoteCommitted(long collection) => _held.Remove(collection);

    public async ValueTask BeforeAttemptAsync()
    {
        _attemptBeganMs = gate.Store.NowMs;
        if (_wanted.Count == 0)
        {
            return;
        }

        Release();
        for (var pauseMs = 1; !await TryTakeAsync(); pauseMs = Math.Min(pauseMs + 1, LongestPauseMs))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), gate.Time, request.Token).ConfigureAwait(Continuations.Quietly);
        }

        (_wanted, _attemptBeganMs) = ([], gate.Store.NowMs);
    }

    public void Release()
    {
        foreach (var collection in Held)
        {
            _ = gate.CommitOnceAsync(EndOf(collection)).AsTask();
        }

        _held.Clear();
    }

    private static Change EndOf(long collection) => new(ChangeKind.Delete, PageKeys.Lease(collection));

    /// <summary>Returns false while another request has a lease. If the store takes no writes, the request goes on without one.</summary>
    private async ValueTask<bool> TryTakeAsync()
    {
        var keys = _wanted.ConvertAll(PageKeys.Lease);
        if (Array.Exists((await request.Calls.ReadManyAsync(keys, static (_, _) => false)).Entries, lease => lease is not null))
        {
            return false;
        }

        _endsAtMs = gate.Store.NowMs + _durationMs;
        var result = await request.Calls.CommitOwnAsync([
            .. keys.Select(key => new Change(ChangeKind.Put, key, Condition.Absent) { EndsAtMs = _endsAtMs }),
        ]);
        _held = result.Status == StoreStatus.Ok ? _wanted : [];
        return !result.IsConflict();
    }
}
