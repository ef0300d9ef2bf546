using Holdfast.Storage;

namespace Holdfast.Users;

/// <summary>How a session has ended for its user. The numbers are stored.</summary>
public enum EndCause : byte
{
    /// <summary>The session is gone, and nothing says why.</summary>
    Unknown = 1,

    /// <summary>A client has deleted it.</summary>
    Logout = 2,
    Expiry = 3,

    /// <summary>A client has saved it with another user.</summary>
    NewLogin = 4,
    Limit = 5,
    Application = 6,
    Operator = 7,

    /// <summary>A client has saved it without a user.</summary>
    UserRemoved = 8,

    /// <summary>It goes on under another id, which has its own row.</summary>
    Renamed = 9,
}

/// <param name="IsExact">False if Holdfast has only found out later. The session has then ended by this time at the latest.</param>
public readonly record struct SessionEnd(EndCause Cause, long AtMs, bool IsExact = true)
{
    /// <summary>Whether Holdfast has ended the session itself.</summary>
    public bool IsForced => Cause is EndCause.Limit or EndCause.Application or EndCause.Operator;

    /// <summary>Whether the session was deleted. A save of it then meets a tombstone, and enters the index again.</summary>
    public bool IsDelete => IsForced || Cause is EndCause.Logout or EndCause.Renamed;
}

/// <summary>One row of a <see cref="UserRecord"/>. Only the session's own entry says whether it is live, and still this user's.</summary>
/// <param name="Name">The <see cref="SealedEntry.Name"/>. A store that keeps its keys as text has no other name than the key.</param>
/// <param name="Digest">The hash in the key of its final tombstone.</param>
/// <param name="EnteredMs">When it entered the index.</param>
/// <param name="ExpiresAtMs">As the index has last seen it; 0 for never.</param>
/// <param name="CoveredUntilMs">No <see cref="OwnerStamp"/> of the session has a later time.</param>
/// <param name="TtlSeconds">The TTL that belongs to <see cref="ExpiresAtMs"/>; 0 if it is unknown.</param>
public sealed record IndexedSession(
    byte[] Name,
    byte[] Digest,
    long EnteredMs,
    long ExpiresAtMs,
    long CoveredUntilMs,
    int TtlSeconds
)
{
    private const int HandleBytes = 8;

    /// <summary>False for a session that had its user before it entered.</summary>
    public bool HasEnteredAtLogin { get; init; }

    /// <summary>As <see cref="Labels"/> has sealed it; empty for none.</summary>
    public byte[] Label { get; init; } = [];

    /// <summary>Null as long as the index knows of no end.</summary>
    public SessionEnd? End { get; init; }

    /// <summary>Names the session, but lets nobody log in.</summary>
    public string Handle => Convert.ToHexStringLower(Digest.AsSpan(0, HandleBytes));

    public long KeptUntilMs => (End is { IsDelete: true } end ? end.AtMs : CoveredUntilMs) + Coverage.HistoryMs;

    public static IndexedSession Read(BinaryReader stored) =>
        new(ReadBytes(stored), ReadBytes(stored), stored.ReadInt64(), stored.ReadInt64(), stored.ReadInt64(), stored.ReadInt32())
        {
            HasEnteredAtLogin = stored.ReadBoolean(),
            Label = ReadBytes(stored),
            End = (EndCause)stored.ReadByte() is not 0 and var cause
                ? new(cause, stored.ReadInt64(), stored.ReadBoolean())
                : null,
        };

    public bool IsOf(ReadOnlySpan<byte> digest) => digest.SequenceEqual(Digest);

    public void Write(BinaryWriter stored)
    {
        WriteBytes(stored, Name);
        WriteBytes(stored, Digest);
        stored.Write(EnteredMs);
        stored.Write(ExpiresAtMs);
        stored.Write(CoveredUntilMs);
        stored.Write(TtlSeconds);
        stored.Write(HasEnteredAtLogin);
        WriteBytes(stored, Label);
        stored.Write((byte)(End?.Cause ?? 0));
        if (End is { } end)
        {
            stored.Write(end.AtMs);
            stored.Write(end.IsExact);
        }
    }

    public override string ToString() => "(session)";

    private static byte[] ReadBytes(BinaryReader stored) => stored.ReadBytes(stored.Read7BitEncodedInt());

    private static void WriteBytes(BinaryWriter stored, byte[] bytes)
    {
        stored.Write7BitEncodedInt(bytes.Length);
        stored.Write(bytes);
    }
}
