using System.Buffers;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Storage;

namespace Holdfast.Protocols.Redis.Proxies;

/// <summary>Collects the replies of a proxy's attempt, so that each of its commits can store a <see cref="Receipt"/>. It does no I/O.</summary>
internal sealed class ReceiptLog(string link)
{
    /// <summary>The long replies of an attempt share this room.</summary>
    private const int MaxBytes = 32 * 1024;

    /// <summary>The reply of a lock or a counter is kept however large the reads before it are.</summary>
    private const int ShortReplyBytes = 64;

    private readonly SessionKey _key = KeyOf(link);
    private readonly List<ReadOnlyMemory<byte>> _written = [];
    private uint _attempt;
    private int _unanswered;
    private long _room;

    /// <summary>Whether the proxy has asked for a receipt of the running commands.</summary>
    public bool IsOpen => _unanswered > 0;

    /// <summary>Whether the store could not take a receipt. The link then hands its commands back.</summary>
    public bool IsRefused { get; set; }

    /// <summary>The key of an entry encrypts its value, and only the two ends of a link know its name.</summary>
    public static SessionKey KeyOf(string link) => RecordFamilies.Receipt.KeyOf(link);

    public void Open(uint attempt, int commands)
    {
        _written.Clear();
        (_attempt, _unanswered, _room) = (attempt, Math.Min(commands, Receipt.MaxReplies), MaxBytes);
    }

    /// <summary>Call this for each reply that goes to the proxy.</summary>
    public void NoteWritten(in Reply reply, bool isResp3)
    {
        if (IsOpen && --_unanswered > 0)
        {
            _written.Add(Encode(reply, isResp3, ref _room));
        }
        else
        {
            _written.Clear();
        }
    }

    /// <param name="next">The replies that follow the written ones if the commit succeeds.</param>
    public Change PutOf(IEnumerable<Reply> next, bool isResp3, long nowMs)
    {
        var room = _room;
        Receipt receipt = new(_attempt, [.. _written, .. next.Select(reply => Encode(reply, isResp3, ref room))]);
        return new(ChangeKind.Put, _key)
        {
            Value = new(receipt.Encode()),
            EndsAtMs = nowMs + (long)Receipt.Ttl.TotalMilliseconds,
            IsReceipt = true,
            IsRecord = true, // the lock of the link's fence covers it
        };
    }

    private static ReadOnlyMemory<byte> Encode(in Reply reply, bool isResp3, ref long room)
    {
        var cost = reply.Size is > ShortReplyBytes and var size ? size : 0;
        if (cost > room)
        {
            return default;
        }

        room -= cost;
        ArrayBufferWriter<byte> bytes = new();
        new RespWriter(bytes, isResp3).Write(reply);
        return bytes.WrittenSpan.ToArray();
    }
}
