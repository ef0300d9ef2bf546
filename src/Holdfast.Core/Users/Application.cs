using System.Buffers.Binary;
using System.Text;
using Holdfast.Storage.Sealing;

namespace Holdfast.Users;

/// <summary>The sessions among which a user's id means one person.</summary>
/// <param name="Prefix">All that their keys have before the id.</param>
/// <param name="Guard">The name of the guard, scope or firewall, such as <c>admin</c>. Empty if the framework has no such names.</param>
public readonly record struct Application(int Database, string Prefix, string Guard)
{
    /// <summary>The hash that stands for a user of this application in stamps, and in the key of the user's record.</summary>
    public UInt128 OwnerOf(string userId)
    {
        const int UsualBytes = 256;
        var most = (3 * sizeof(int)) + Encoding.UTF8.GetMaxByteCount(Prefix.Length + Guard.Length + userId.Length);
        var text = most <= UsualBytes ? stackalloc byte[UsualBytes] : new byte[most];
        var prefixEnd = (3 * sizeof(int)) + Encoding.UTF8.GetBytes(Prefix, text[(3 * sizeof(int))..]);
        var guardEnd = prefixEnd + Encoding.UTF8.GetBytes(Guard, text[prefixEnd..]);
        var end = guardEnd + Encoding.UTF8.GetBytes(userId, text[guardEnd..]);
        BinaryPrimitives.WriteInt32LittleEndian(text, Database);
        BinaryPrimitives.WriteInt32LittleEndian(text[4..], prefixEnd);
        BinaryPrimitives.WriteInt32LittleEndian(text[8..], guardEnd);
        Span<byte> digest = stackalloc byte[32];
        Cipher.Fastest.Hash256(text[..end], digest);
        return BinaryPrimitives.ReadUInt128LittleEndian(digest);
    }

    public override string ToString() =>
        $"prefix '{Prefix}'{(Guard is "" ? "" : $" with guard '{Guard}'")} in database {Database}";
}

/// <summary>One user of one application. It does not have the user's id.</summary>
public readonly record struct User(Application Application, UInt128 Owner);
