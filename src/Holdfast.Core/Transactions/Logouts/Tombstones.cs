using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Holdfast.Configuration;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Transactions.Logouts;

/// <summary>Knows which tombstones this instance keeps and under which keys, and reports their effects. Thread-safe.</summary>
internal sealed class Tombstones
{
    /// <summary>Each save needs one, so those of the usual databases are built once.</summary>
    private static readonly SessionKey[] s_keysOfFlushes = [.. Enumerable.Range(0, 16).Select(BuildKeyOfFlush)];

    private readonly IEntryStore _store;
    private readonly ILogger _logger;
    private readonly Counter<long> _afterFinal;
    private readonly Counter<long> _overtaken;
    private readonly Counter<long> _refused;
    private readonly OnceAMinute _afterFinalLine;
    private readonly OnceAMinute _missingLine;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public Tombstones(SessionServiceOptions options, IEntryStore store, IMeterFactory meters, TimeProvider time, ILogger logger)
    {
        Final = new(options.FinalLogout, options.SessionKeys.Frameworks);
        (_store, _logger, _afterFinalLine, _missingLine) = (store, logger, new(time), new(time));
        Unsaved = new(store);
        var meter = meters.Create(RequestMetrics.MeterName);
        _afterFinal = meter.CreateCounter<long>(
            "holdfast_logout_dropped_writes_total",
            null,
            "Writes that were acknowledged but dropped, because they came shortly after a final logout."
        );
        _overtaken = meter.CreateCounter<long>(
            "holdfast_logout_overtaken_writes_total",
            null,
            "Writes that were acknowledged and dropped, because a logout that arrived after them reached the storage first."
        );
        _refused = meter.CreateCounter<long>(
            "holdfast_logout_refused_writes_total",
            null,
            "Delayed writes that got an error, because they would have undone a later logout."
        );

        // Alerts need series that exist.
        _afterFinal.Add(0);
        _overtaken.Add(0);
        _refused.Add(0);
    }

    public FinalLogouts Final { get; }

    public TimeSpan FinalTtl => Final.Ttl;

    public UnsavedTombstones Unsaved { get; }

    public ReusedIds Reuse { get; } = new();

    /// <summary>Whether the store writes or checks a tombstone in the same step as its session.</summary>
    public bool AreAtomic => _store.Supports(Need.MultiKeyCommits) && _store.Supports(Need.Fences);

    /// <summary>0.4.0 takes any entry under this key for a final tombstone. So other tombstones have keys of their own.</summary>
    public static SessionKey FinalKeyOf(in SessionKey key) => RecordFamilies.FinalTombstone.KeyOf(HashOf(key));

    public static Change FinalPutOf(SessionKey tombstone, long expiresAtMs) =>
        new(ChangeKind.Put, tombstone) { Value = new Tombstone(TombstoneKind.Final).Encode(), EndsAtMs = expiresAtMs };

    public static SessionKey KeyOfFlush(int database) =>
        database < s_keysOfFlushes.Length ? s_keysOfFlushes[database] : BuildKeyOfFlush(database);

    /// <summary>Kask's table stores keys as text, so it gets a hash. The other stores hash every key themselves.</summary>
    public SessionKey KeyOf(in SessionKey key) =>
        RecordFamilies.Tombstone.KeyOf(_store.Traits.StoresKeysAsText ? HashOf(key) : key.Utf8.Span).WithRequestOf(key);

    /// <inheritdoc cref="FinalLogouts.Covers"/>
    public bool IsFinal(in SessionKey key) => Final.Covers(key);

    public void ReportRefused() => _refused.Add(1);

    public void ReportDropped(in SessionKey key, TombstoneKind cause)
    {
        if (cause == TombstoneKind.Final && Final.HasPrefix(key))
        {
            Reuse.NoteDropped(key, _store.NowMs);
        }

        (cause == TombstoneKind.Final ? _afterFinal : _overtaken).Add(1);
        if (cause == TombstoneKind.Final && _afterFinalLine.TryTake())
        {
            _logger.WriteAfterLogoutDropped(FinalTtl.TotalSeconds);
        }
    }

    /// <summary>A creation ends a final logout, so that locks keep working.</summary>
    public void NoteWritten(KeySlot slot)
    {
        if (
            slot is { IsLogout: true, Order.Leaves: not TombstoneKind.Operator }
            && !slot.Order.Has(Intent.Unlock)
            && IsFinal(slot.Key)
        )
        {
            Final.NoteLogout(slot, _store.NowMs);
            if (Final.HasPrefix(slot.Key))
            {
                Reuse.NoteLogout(slot.Key, _store.NowMs);
            }
        }

        if (slot.Change == ChangeKind.Put && slot.Order.Has(Intent.Create) && IsFinal(slot.Key))
        {
            Unsaved.Remove(FinalKeyOf(slot.Key));
        }
    }

    /// <summary>For a commit whose logouts have gone on without their tombstones.</summary>
    public void NoteMissing(KeySlot[] slots, in WriteResult failure)
    {
        foreach (var slot in slots)
        {
            if (failure.Status == StoreStatus.OutOfSpace && slot.IsLogout && Final.AppliesTo(slot))
            {
                Unsaved.Add(FinalKeyOf(slot.Key), _store.NowMs + (long)FinalTtl.TotalMilliseconds);
            }
        }

        if (_missingLine.TryTake())
        {
            _logger.LogoutWithoutTombstone(failure.Reason);
        }
    }

    /// <summary>Without the first byte of a high database's code, because Kask's table takes only UTF-8.</summary>
    private static SessionKey BuildKeyOfFlush(int database) =>
        RecordFamilies.Tombstone.KeyOf([0, .. DatabaseCode.Of(database).TrimStart(DatabaseCode.High)]);

    private static byte[] HashOf(in SessionKey key)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData([.. "holdfast-logout\0"u8, .. key.Utf8.Span], digest);
        var hex = new byte[2 * digest.Length];
        Convert.TryToHexStringLower(digest, hex, out _);
        return hex;
    }
}
