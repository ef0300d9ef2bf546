using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Holdfast.Frameworks;
using Holdfast.Storage;

namespace Holdfast.Users;

/// <summary>
/// What this instance has lately seen of sessions, in a table of a fixed size. A page reads its session before it saves it, so the save
/// learns from here that the index has the session, and needs no read. Thread-safe.
/// </summary>
/// <remarks>Threads may overwrite each other's notes. Each note has a checksum with its key, so a torn one counts as missing.</remarks>
/// <param name="trustMs">A note counts for so long.</param>
public sealed class SeenSessions(long trustMs)
{
    public const long LongestTrustMs = 15 * TimeSpan.MillisecondsPerMinute;

    private const int Places = 1 << 17;
    private const uint OfGuest = 0;

    private readonly ulong _seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    private Note[] Notes => field ??= new Note[Places];

    public void NoteUser(in SessionKey key, OwnerStamp stamp, long nowMs) =>
        Write(
            key,
            FingerprintOf(stamp.Owners, stamp.Epoch),
            (uint)(stamp.CoveredUntilMs / TimeSpan.MillisecondsPerMinute),
            nowMs
        );

    /// <summary>Notes that this version of an entry has no user, so that its next read need not look for one.</summary>
    public void NoteGuest(in SessionKey key, long version, long nowMs) => Write(key, (ulong)version, OfGuest, nowMs);

    public void Forget(in SessionKey key)
    {
        if (Find(key, nowMs: null) is not null)
        {
            Notes[HashOf(key) % Places] = default;
        }
    }

    public bool IsGuest(in SessionKey key, long version) =>
        Find(key, nowMs: null) is { CoveredMinutes: OfGuest } note && note.Fingerprint == (ulong)version;

    public bool HasUser(in SessionKey key, long nowMs) => Find(key, nowMs) is { CoveredMinutes: not OfGuest };

    /// <summary>Returns null unless the session was seen with these owners.</summary>
    public OwnerStamp? FindStamp(in SessionKey key, UInt128[] owners, uint epoch, long nowMs) =>
        Find(key, nowMs) is { CoveredMinutes: not OfGuest } note && note.Fingerprint == FingerprintOf(owners, epoch)
            ? new(owners, epoch, note.CoveredMinutes * TimeSpan.MillisecondsPerMinute)
            : null;

    private static uint SecondsOf(long ms) => (uint)(ms / 1000);

    private ulong FingerprintOf(UInt128[] owners, uint epoch) =>
        KeyNames.Hash(MemoryMarshal.AsBytes(owners.AsSpan()), _seed + epoch);

    private ulong HashOf(in SessionKey key) => KeyNames.Hash(key.Utf8.Span, _seed);

    private void Write(in SessionKey key, ulong fingerprint, uint coveredMinutes, long nowMs)
    {
        var hash = HashOf(key);
        Note note = new(fingerprint, coveredMinutes, SecondsOf(nowMs), Checksum: 0);
        Notes[hash % Places] = note with { Checksum = note.ChecksumFor(hash) };
    }

    /// <param name="nowMs">Null to take a note of any age.</param>
    private Note? Find(in SessionKey key, long? nowMs)
    {
        var hash = HashOf(key);
        var note = Notes[hash % Places];
        var isRecent = nowMs is null || (SecondsOf(nowMs.Value) - note.AtSeconds + 1L) * 1000 < trustMs;
        return note.Checksum == note.ChecksumFor(hash) && isRecent ? note : null;
    }

    private readonly record struct Note(ulong Fingerprint, uint CoveredMinutes, uint AtSeconds, ulong Checksum)
    {
        public ulong ChecksumFor(ulong keyHash) => keyHash ^ Fingerprint ^ (((ulong)CoveredMinutes << 32) | AtSeconds);
    }
}
