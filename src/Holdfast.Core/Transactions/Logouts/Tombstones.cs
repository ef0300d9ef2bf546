using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Holdfast.Frameworks;
using Holdfast.Options;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Holdfast.Telemetry;

namespace Holdfast.Transactions.Logouts;

/// <summary>Knows which tombstones this instance keeps and under which keys, and reports their effects. Thread-safe.</summary>
public sealed class Tombstones
{
    /// <summary>Each save needs one, so those of the usual databases are built once.</summary>
    private static readonly SessionKey[] s_keysOfFlushes = [.. Enumerable.Range(0, 16).Select(BuildKeyOfFlush)];

    private readonly IEntryStore _store;
    private readonly Roster _roster;
    private readonly TombstoneBudget _budget;
    private readonly ILogger _logger;
    private readonly Counter<long> _afterFinal;
    private readonly Counter<long> _overtaken;
    private readonly Counter<long> _refused;
    private readonly OnceAMinute _afterFinalLine;
    private readonly OnceAMinute _missingLine;
    private volatile EndedLists _ended = EndedLists.None;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public Tombstones(
        SessionServiceOptions options,
        IEntryStore store,
        Roster roster,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger
    )
    {
        (Final, _budget, _roster) = (
            new(options.FinalLogout.Time, store),
            new(options.FinalLogout.Time, options.StoreBytes),
            roster
        );
        OfPages = options.Recognizer.Only(framework => framework.HasConnectionPerPage && Final.IsOn);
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

    /// <summary>Recognizes only frameworks such as PHP, where a save is late if its page read the session before the logout.</summary>
    public SessionRecognizer OfPages { get; }

    /// <summary>As this instance has last read them. Each commit that relies on them checks that they are still current.</summary>
    public EndedLists Ended
    {
        get => _ended.UnlessExpired(_store.NowMs);
        set => _ended = value;
    }

    public UnsavedTombstones Unsaved { get; }

    public ReusedIds Reuse { get; } = new();

    /// <summary>Whether an instance shares the storage that cannot read the stamp of a session.</summary>
    public bool HasPeerWithoutSessionStamps => _roster.HasPeerWithout(InstanceRow.SessionStampsFormat);

    /// <inheritdoc cref="FinalLogouts.AreAtomic"/>
    public bool AreAtomic => Final.AreAtomic;

    /// <summary>0.4.0 takes any entry under this key for a final tombstone. So other tombstones have keys of their own.</summary>
    public static SessionKey FinalKeyOf(in SessionKey key) => HashedKeyOf(RecordFamilies.FinalTombstone, key);

    /// <summary>The same from the session's <see cref="DigestOf"/>, which does not reveal its id.</summary>
    public static SessionKey FinalKeyOf(byte[] digest) => RecordFamilies.FinalTombstone.KeyOf(Convert.ToHexStringLower(digest));

    public static byte[] DigestOf(in SessionKey key) =>
        Convert.FromHexString(FinalKeyOf(key).Utf8.Span[RecordFamilies.FinalTombstone.Prefix.Length..]);

    public static Change FinalPutOf(SessionKey key, Tombstone tombstone, long expiresAtMs) =>
        new(ChangeKind.Put, key) { Value = tombstone.Encode(), EndsAtMs = expiresAtMs };

    /// <summary>Returns the final tombstone that holds for a key: its own, unless <c>sessions end-all</c> has ended a later session.</summary>
    /// <param name="list">The latest one that has the key; null for none.</param>
    public static Tombstone? Latest(Tombstone? own, EndedList? list) =>
        list is null || own?.ArrivedAtMs >= list.AtMs ? own : new(TombstoneKind.Final, list.AtMs);

    /// <summary>An instance of version 0.7 would take the tombstone for a reason to drop the next login under the same id.</summary>
    public static bool WaitsForUpgrade(IdReuse reuse, Roster roster) =>
        reuse == IdReuse.Always && roster.HasPeerWithout(InstanceRow.ReusedIdsFormat);

    public static SessionKey KeyOfFlush(int database) =>
        database < s_keysOfFlushes.Length ? s_keysOfFlushes[database] : BuildKeyOfFlush(database);

    /// <summary>Kask's table stores keys as text, so it gets a hash. The other stores hash every key themselves.</summary>
    public SessionKey KeyOf(in SessionKey key) =>
        (
            _store.Traits.StoresKeysAsText
                ? HashedKeyOf(RecordFamilies.Tombstone, key)
                : RecordFamilies.Tombstone.KeyOf(key.Utf8.Span)
        ).WithRequestOf(key);

    /// <summary>Returns null if the logout of this session cannot be final.</summary>
    public FinalLogout? PlanLogout(in SessionKey key, in RecognizedSession session)
    {
        var protection = Final.ProtectionOf(key, session);
        if (protection == Protection.None || WaitsForUpgrade(session.Reuse, _roster))
        {
            return null;
        }

        var takesRoom = protection != Protection.LaterDelete;
        var hasUser = takesRoom && session.SeemsToHaveUser();
        return new(protection, takesRoom ? _budget.TtlFor(hasUser, _store.NowMs) : Final.Ttl, hasUser, session.IsListed);
    }

    public void ReportRefused() => _refused.Add(1);

    public void ReportDropped(KeySlot write, TombstoneKind cause)
    {
        if (cause == TombstoneKind.Final && write.Session is { IsListed: true })
        {
            Reuse.NoteDropped(write.Key, _store.NowMs);
        }

        (cause == TombstoneKind.Final ? _afterFinal : _overtaken).Add(1);
        if (cause == TombstoneKind.Final && _afterFinalLine.TryTake())
        {
            _logger.WriteAfterLogoutDropped();
        }
    }

    /// <summary>Counts a final logout. A creation ends one, so that locks keep working.</summary>
    public void NoteCommitted(KeySlot slot)
    {
        if (slot.FinalLogout is { Protection: not Protection.LaterDelete } logout)
        {
            _budget.Count(logout.HasUser, _store.NowMs);
            if (logout.IsListed && slot.Order.Leaves != TombstoneKind.Operator)
            {
                Reuse.NoteLogout(slot.Key, _store.NowMs);
            }
        }

        if (slot is { Change: ChangeKind.Put, Session: not null } && slot.Order.Has(Intent.Create))
        {
            Unsaved.Remove(FinalKeyOf(slot.Key));
        }
    }

    /// <summary>For a commit whose logouts have gone on without their tombstones.</summary>
    public void NoteMissing(KeySlot[] slots, in WriteResult failure)
    {
        foreach (var slot in slots)
        {
            if (failure.Status == StoreStatus.OutOfSpace && slot.FinalLogout is { Protection: not Protection.LaterDelete } logout)
            {
                Unsaved.Add(slot.Key, _store.NowMs + (long)logout.Ttl.TotalMilliseconds);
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

    /// <summary>Each save of a session needs one, so it allocates only its result.</summary>
    private static SessionKey HashedKeyOf(RecordFamily family, in SessionKey key)
    {
        const int UsualBytes = 128;
        var purpose = "holdfast-logout\0"u8;
        var length = purpose.Length + key.Utf8.Length;
        var text = length <= UsualBytes ? stackalloc byte[UsualBytes] : new byte[length];
        purpose.CopyTo(text);
        key.Utf8.Span.CopyTo(text[purpose.Length..]);
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        Cipher.Fastest.Hash256(text[..length], digest);
        Span<byte> hex = stackalloc byte[2 * SHA256.HashSizeInBytes];
        Convert.TryToHexStringLower(digest, hex, out _);
        return family.KeyOf(hex);
    }
}
