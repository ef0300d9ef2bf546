using System.Buffers.Binary;
using Holdfast.Sessions;

namespace Holdfast.Messaging.Shared;

/// <summary>
/// The messages of all instances, in one order. Each batch is an entry with a number, and the head has the last number. Each failure is a
/// <see cref="MessagingException"/>.
/// </summary>
/// <param name="secret">Is part of each key, so the storage cannot read the entries.</param>
internal sealed class SharedLog(OwnEntries entries, string secret)
{
    /// <summary>An instance that cannot read for longer misses messages.</summary>
    private const long BatchTtlMs = 2 * TimeSpan.MillisecondsPerMinute;

    private const int BatchesPerRead = 16;

    private readonly SessionKey _head = OwnEntries.KeyOf($"{secret}/head");

    /// <summary>The number of the last batch that was read; null before the first read.</summary>
    private long? _position;

    public async Task AppendAsync(IReadOnlyList<Message> messages, CancellationToken cancellationToken)
    {
        var batch = Records.Write(messages, Write);
        Change[] changes;
        do
        {
            var head = (await entries.ReadAsync([_head], cancellationToken))[0];
            var number = NumberIn(head) + 1;
            var bytes = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
            changes = [head.Replace(bytes, endsAtMs: 0), OwnEntries.Put(KeyOf(number), batch, entries.NowMs + BatchTtlMs)];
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
                deliver(Records.Read(batch.Bytes, Read));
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

    private static long NumberIn(OwnEntry head) => head.Bytes is null ? 0 : BinaryPrimitives.ReadInt64LittleEndian(head.Bytes);

    private static void Write(BinaryWriter writer, Message message)
    {
        writer.Write(message.Channel);
        writer.WriteString(message.Payload.Span);
    }

    private static Message Read(BinaryReader reader) => new(reader.ReadTopic(), reader.ReadByteString());

    private SessionKey KeyOf(long number) => OwnEntries.KeyOf(FormattableString.Invariant($"{secret}/batch/{number}"));
}
