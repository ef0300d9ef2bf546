using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>The replies of one attempt, up to its last commit. That commit stores the receipt, so later commands have changed nothing.</summary>
/// <remarks>It is stored as a RESP array of strings: the number in four little-endian bytes, and then each reply.</remarks>
/// <param name="Attempt">The number that the proxy has given the attempt on its link.</param>
/// <param name="Replies">An empty one stands for a reply that was too large, or not yet certain.</param>
public sealed record Receipt(uint Attempt, IReadOnlyList<ReadOnlyMemory<byte>> Replies)
{
    /// <summary>An attempt has at most this many commands.</summary>
    public const int MaxReplies = 256;

    public static readonly TimeSpan Ttl = TimeSpan.FromMinutes(10);

    /// <summary>Stands for the receipt of a link that has stored none.</summary>
    public static Receipt None { get; } = new(0, []);

    /// <summary>Returns null if the bytes are no receipt.</summary>
    public static Receipt? Decode(ReadOnlyMemory<byte> stored) =>
        stored.Span is [(byte)'*', ..]
        && ReplyScanner.ItemsOf(stored).ConvertAll(item => ReplyScanner.StringIn(item) ?? default)
            is [{ Length: sizeof(uint) } attempt, .. var replies]
            ? new(BinaryPrimitives.ReadUInt32LittleEndian(attempt.Span), replies)
            : null;

    public ReadOnlyMemory<byte> Encode()
    {
        var attempt = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(attempt, Attempt);
        ArrayBufferWriter<byte> stored = new();
        new RespWriter(stored, isResp3: false).Write(Reply.Strings(Replies.Prepend(attempt)));
        return stored.WrittenMemory;
    }
}
