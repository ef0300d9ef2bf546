using Holdfast.Messaging;

namespace Holdfast.Limiting;

/// <summary>Lets messages take half of <c>limits.max_buffered_bytes</c>, so that slow subscribers leave room for sessions. Thread-safe.</summary>
internal sealed class MessageBudget(Limits limits) : IMessageBudget
{
    private readonly BufferBudget _share = new(limits.BufferedBytes.Most / 2, limits.BufferedBytes.CountRefusal);

    public bool TryCover(ref long reserved, long bytes)
    {
        var inShare = reserved;
        if (!_share.TryCover(ref inShare, bytes))
        {
            return false;
        }

        if (limits.Buffers.TryCover(ref reserved, bytes))
        {
            return true;
        }

        _share.Release(inShare - reserved);
        return false;
    }
}
