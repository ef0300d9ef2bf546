using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Storage;

/// <summary>The secrets of <c>storage.secret_file</c>, and which of them a store uses for new values. Thread-safe.</summary>
/// <remarks>
/// A value's key alone opens it, and a thief can guess a key such as that of a user's list of sessions. So each value that is no
/// session needs one of these secrets too. Its entry has the secret's <em>mark</em>, which is never 0.
/// </remarks>
/// <param name="lines">The preferred secret comes first.</param>
public sealed class ValueSecrets(IEnumerable<string> lines)
{
    public const string Setting = "storage.secret_file";
    public const int KeyBytes = 32;

    /// <summary>Why an entry cannot be read whose secret this instance <see cref="Lacks"/>.</summary>
    public const string Locked = $"a value needs a secret that {Setting} lacks, and 'holdfast status' names the remedy";

    /// <summary>The mark for new values; 0 while there is no secret that all instances have. The program sets it.</summary>
    public volatile uint SealingMark;

    /// <summary>Completes when <see cref="SealingMark"/> has its first value. A write that needs a secret waits for that.</summary>
    public volatile Task Choosing = Task.CompletedTask;

    /// <summary>Gets each key that is read and <see cref="IsOutdated"/>, with its value if that was asked for.</summary>
    /// <remarks>It only borrows its arguments, and returns true if the value will get the present secret.</remarks>
    public volatile Func<SessionKey, EntryKind, ReadOnlyMemory<byte>?, bool>? NoteOutdated;

    private readonly (uint Mark, byte[] Key)[] _secrets = [.. lines.Select(Derive)];

    public IEnumerable<uint> Marks => _secrets.Select(secret => secret.Mark);

    public bool IsEmpty => _secrets.Length == 0;

    public bool Lacks(uint mark) => mark != 0 && KeyOf(mark) is null;

    /// <summary>Whether a client's entry could get the present secret. An older entry can be a session without being marked as one.</summary>
    public bool IsOutdated(uint mark, bool isSession) =>
        SealingMark is > 0 and var present && mark != present && (mark == 0 ? !isSession : !Lacks(mark));

    /// <summary>Returns null for a secret that this instance lacks.</summary>
    public byte[]? KeyOf(uint mark)
    {
        foreach (var secret in _secrets)
        {
            if (secret.Mark == mark)
            {
                return secret.Key;
            }
        }

        return null;
    }

    private static (uint Mark, byte[] Key) Derive(string line)
    {
        var text = Encoding.UTF8.GetBytes(line);
        var bytes = HKDF.DeriveKey(HashAlgorithmName.SHA256, text, KeyBytes + sizeof(uint), info: [.. "holdfast values"u8]);
        return (BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(KeyBytes)) | 1, bytes[..KeyBytes]);
    }
}
