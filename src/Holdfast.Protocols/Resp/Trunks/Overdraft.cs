namespace Holdfast.Protocols.Resp.Trunks;

/// <summary>The bytes by which some links together exceed their windows. Thread-safe.</summary>
/// <remarks>
/// A small window bounds the memory of many slow readers, but a large value would need a round trip for each window. So the links of a
/// trunk share further room. If slow readers have taken all of it, the other links still have their windows.
/// </remarks>
internal sealed class Overdraft(long maxBytes)
{
    public const int PerLinkBytes = 2 * 1024 * 1024;

    private long _bytes;

    /// <summary>For the sender of one trunk.</summary>
    public static Overdraft OfSender() => new(4 * PerLinkBytes);

    /// <summary>An instance does not trust the senders to keep their limits. This bounds what all of them can leave unread.</summary>
    public static Overdraft OfInstance { get; } = new(32 * PerLinkBytes);

    /// <summary>Returns how many of these bytes the caller may use.</summary>
    public int Take(int bytes)
    {
        var excess = (int)Math.Clamp(Interlocked.Add(ref _bytes, bytes) - maxBytes, 0, bytes);
        Return(excess);
        return bytes - excess;
    }

    public void Return(int bytes)
    {
        if (bytes > 0)
        {
            Interlocked.Add(ref _bytes, -bytes);
        }
    }
}
