using System.Buffers.Binary;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Messaging.Shared;

/// <summary>
/// The messages of all instances, in one order. Each batch is an entry with a number, and the head has the last number. Each failure is a
/// <see cref="StoreFailedException"/>.
/// </summary>
/// <remarks>
/// A sender commits the head and a batch on the condition that the head is unchanged, so all senders compete for the head. The
/// keys contain a secret from <c>listing.key_file</c>, so the storage has no channel and no message in the clear.
/// </remarks>
/// <param name="secret">Is part of each key, so the storage cannot read the entries.</param>
/// <param name="fingerprints">Of all secrets whose logs this instance follows.</param>
internal sealed class SharedLog(RecordStore entries, string secret, byte[][] fingerprints)
{
    /// <summary>An instance that cannot read for longer misses messages.</summary>
    private const long BatchTtlMs = 2 * TimeSpan.MillisecondsPerMinute;

    private const int BatchesPerRead = 16;

    private readonly SessionKey _head = RecordFamilies.Messages.KeyOf($"{secret}/head");
    private readonly byte[] _fingerprint = Registry.FingerprintOf(secret);

    /// <summary>The number of the last batch that was read; null before the first read.</summary>
    private long? _position;

    /// <summary>Appends a batch to the first log, and a copy to the other, in one commit.</summary>
    /// <remarks>A copy ends with the fingerprint of the first log, whose followers skip it.</remarks>
    public static async Task AppendAsync(
        RecordStore entries,
        SharedLog[] logs,
        IReadOnlyList<Message> messages,
        CancellationToken cancellationToken
    )
    {
        var batch = Records.Write(messages, Write);
        Change[] changes;
        do
        {
            var heads = await entries.ReadAsync(Array.ConvertAll(logs, log => log._head), cancellationToken);
            changes =
            [
                .. logs.SelectMany(
                    (log, index) => log.Append(heads[index], index == 0 ? batch : [.. batch, .. logs[0]._fingerprint])
                ),
            ];
        } while (!await entries.TryCommitAsync(changes, cancellationToken));
    }

    /// <summary>Hands on the batches since the last call. The first call only finds the end of the log. One call at a time.</summary>
    /// <param name="isWanted">If this is false once the head is read, all batches up to it are skipped.</param>
    /// <param name="missed">Is called in the place of batches that the storage no longer has.</param>
    public async Task FollowAsync(
        Func<bool> isWanted,
        Action<List<Message>> deliver,
        Action missed,
        CancellationToken cancellationToken
    )
    {
        // A quiet site has at most one new batch, which comes with the head.
        var read = await entries.ReadAsync(_position is { } last ? [_head, KeyOf(last + 1)] : [_head], cancellationToken);
        var head = NumberIn(read[0]);
        var batches = read[1..];
        while (_position < head && isWanted())
        {
            foreach (var batch in batches.TakeWhile(batch => batch.Bytes is not null))
            {
                var messages = Records.Read(batch.Bytes, Read, out var original);
                if (!fingerprints.Any(followed => original.Span.SequenceEqual(followed)))
                {
                    deliver(messages);
                }

                _position++;
            }

            if (Array.Exists(batches, batch => batch.Bytes is null))
            {
                missed();
                break;
            }

            var next = _position!.Value + 1;
            SessionKey[] keys =
            [
                .. Enumerable.Range(0, (int)Math.Min(head + 1 - next, BatchesPerRead)).Select(step => KeyOf(next + step)),
            ];
            batches = keys.Length == 0 ? [] : await entries.ReadAsync(keys, cancellationToken);
        }

        // A failover that loses writes moves the head back. The numbers after it are then used again.
        _position = head;
    }

    private static long NumberIn(OwnRecord head) => head.Bytes is null ? 0 : BinaryPrimitives.ReadInt64LittleEndian(head.Bytes);

    private static void Write(BinaryWriter writer, Message message)
    {
        writer.Write(message.Channel);
        writer.WriteString(message.Payload.Span);
    }

    private static Message Read(BinaryReader reader) => new(reader.ReadTopic(), reader.ReadByteString());

    private Change[] Append(OwnRecord head, byte[] batch)
    {
        var number = NumberIn(head) + 1;
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return [head.Replace(bytes, endsAtMs: 0), OwnRecord.Put(KeyOf(number), batch, entries.NowMs + BatchTtlMs)];
    }

    private SessionKey KeyOf(long number) =>
        RecordFamilies.Messages.KeyOf(FormattableString.Invariant($"{secret}/batch/{number}"));
}
