using System.Security.Cryptography;
using System.Text;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Messaging.Shared;

/// <summary>
/// The subscriptions of all instances, as the storage has them: one entry with a row for each <see cref="Member"/>, and one for each of
/// their buckets. Each failure is a <see cref="StoreFailedException"/>.
/// </summary>
/// <param name="secret">Is part of each key, so the storage cannot read the entries.</param>
/// <param name="fingerprints">Of all secrets that this instance has.</param>
/// <param name="foundOtherSecret">Is called if an instance with another secret has subscribers.</param>
internal sealed class Registry(RecordStore entries, long id, string secret, byte[][] fingerprints, Action foundOtherSecret)
{
    private const long FingerprintTtlMs = 5 * Member.HeartbeatMs;

    /// <summary>The only entry that instances with different secrets have in common.</summary>
    private static readonly SessionKey s_fingerprint = RecordFamilies.Messages.KeyOf("fingerprint");

    private readonly SessionKey _members = RecordFamilies.Messages.KeyOf($"{secret}/members");

    /// <summary>The result of some recent read. It spares the buckets that have not changed since.</summary>
    private volatile IReadOnlyList<MemberTopics> _known = [];

    public static byte[] FingerprintOf(string secret) => SHA256.HashData(Encoding.ASCII.GetBytes(secret));

    /// <summary>Thread-safe.</summary>
    public async Task<IReadOnlyList<MemberTopics>> ReadAsync(CancellationToken cancellationToken)
    {
        var members = Member.Parse((await ReadMembersAsync(cancellationToken)).Bytes);
        List<MemberTopics> read = [];
        foreach (var member in members.Where(member => !member.IsGone(entries.NowMs)))
        {
            read.Add(await ReadBucketsAsync(member, cancellationToken));
        }

        return _known = read;
    }

    /// <summary>Stores the subscriptions of this instance, or removes its row if it has none. One call at a time.</summary>
    /// <returns>Whether it has a row now.</returns>
    public async Task<bool> WriteAsync(Subscriptions subscriptions, CancellationToken cancellationToken)
    {
        List<Change> changes;
        bool hasRow;
        do
        {
            var entry = await ReadMembersAsync(cancellationToken);
            var (members, nowMs) = (Member.Parse(entry.Bytes), entries.NowMs);

            // The stored row says what the storage has, also after a failover that has lost writes.
            var (revisions, changed) = subscriptions.Summarize(members.Find(member => member.Id == id)?.Revisions);
            changes = [.. changed.Select(bucket => Store(bucket.Key, bucket.Value))];
            members.RemoveAll(member => member.Id == id);
            if (members.Find(member => member.IsGone(nowMs)) is { } gone)
            {
                members.Remove(gone);
                changes.AddRange(gone.StoredBuckets.Select(index => new Change(ChangeKind.Delete, KeyOf(gone.Id, index))));
            }

            hasRow = revisions.AsSpan().ContainsAnyExcept(0);
            if (hasRow)
            {
                members.Add(new(id, nowMs, revisions));
            }

            // An instance with two secrets reaches the instances of both, so neither needs a warning.
            if (hasRow && fingerprints is [var only])
            {
                changes.Add(OwnRecord.Put(s_fingerprint, only, nowMs + FingerprintTtlMs));
            }

            changes.Add(entry.Replace(Member.ToBytes(members), endsAtMs: 0));
        } while (!await entries.TryCommitAsync([.. changes], cancellationToken));

        return hasRow;
    }

    private Change Store(int index, Bucket bucket) =>
        bucket.Subscribers.Count == 0
            ? new(ChangeKind.Delete, KeyOf(id, index))
            : OwnRecord.Put(KeyOf(id, index), bucket.ToBytes(), endsAtMs: 0);

    private async Task<OwnRecord> ReadMembersAsync(CancellationToken cancellationToken)
    {
        var read = await entries.ReadAsync([_members, s_fingerprint], cancellationToken);
        if (read[1].Bytes is { } found && !fingerprints.Any(own => own.SequenceEqual(found)))
        {
            foundOtherSecret();
        }

        return read[0];
    }

    /// <summary>A bucket can be newer than the row. It is then read again with the next row.</summary>
    private async Task<MemberTopics> ReadBucketsAsync(Member member, CancellationToken cancellationToken)
    {
        var known = _known.FirstOrDefault(topics => topics.Member.Id == member.Id);
        Bucket[] buckets =
        [
            .. member.Revisions.Select((revision, index) => revision == 0 ? Bucket.Empty : known?.Buckets[index]!),
        ];
        int[] changed = [.. member.StoredBuckets.Where(index => member.Revisions[index] != known?.Member.Revisions[index])];
        if (changed.Length > 0)
        {
            var read = await entries.ReadAsync(Array.ConvertAll(changed, index => KeyOf(member.Id, index)), cancellationToken);
            foreach (var (index, entry) in changed.Zip(read))
            {
                buckets[index] = Bucket.Parse(entry.Bytes);
            }
        }

        return new(member, buckets);
    }

    private SessionKey KeyOf(long member, int bucket) =>
        RecordFamilies.Messages.KeyOf(FormattableString.Invariant($"{secret}/topics/{member:x}/{bucket}"));
}
