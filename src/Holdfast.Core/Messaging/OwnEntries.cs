using System.Text;
using Holdfast.Sessions;

namespace Holdfast.Messaging;

/// <summary>An entry as it was read.</summary>
/// <param name="Bytes">Null if it is missing.</param>
internal readonly record struct OwnEntry(SessionKey Key, byte[]? Bytes, Entry Basis)
{
    /// <summary>A put that fails if another instance has written the entry since the read.</summary>
    /// <param name="endsAtMs">0 for never.</param>
    public Change Replace(byte[] bytes, long endsAtMs) =>
        new(ChangeKind.Put, Key, Bytes is null ? Condition.Absent : Condition.SameValue)
        {
            Basis = Basis,
            Value = new(bytes),
            EndsAtMs = endsAtMs,
        };
}

/// <summary>Reads and writes the entries of this folder, which no client can name. Each failure is a <see cref="MessagingException"/>.</summary>
internal sealed class OwnEntries(IEntryStore store, TimeProvider time)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public long NowMs => store.NowMs;

    public static SessionKey KeyOf(string name) => new(Encoding.UTF8.GetBytes($"\0holdfast-messages/{name}"));

    /// <param name="endsAtMs">0 for never.</param>
    public static Change Put(SessionKey key, byte[] bytes, long endsAtMs) =>
        new(ChangeKind.Put, key) { Value = new(bytes), EndsAtMs = endsAtMs };

    /// <summary>Reads the entries at one moment.</summary>
    public async Task<OwnEntry[]> ReadAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken)
    {
        var snapshot = await store.ReadManyAsync(keys, static (_, _) => true, cancellationToken);
        MessagingException.IsOk(snapshot.Result);
        OwnEntry[] entries =
        [
            .. keys.Zip(snapshot.Entries, (key, entry) => new OwnEntry(key, entry?.Value.ToMemory().ToArray(), entry ?? default)),
        ];
        snapshot.DisposeValues();

        // The answer has come on a thread that serves sessions too.
        await Task.Yield();
        return entries;
    }

    /// <summary>Returns false if a condition does not hold. It waits until it knows whether the commit took effect.</summary>
    /// <exception cref="OperationCanceledException">The commit may have taken effect.</exception>
    public async Task<bool> TryCommitAsync(Change[] changes, CancellationToken cancellationToken)
    {
        var result = await store.CommitAsync(changes, cancellationToken);
        while (result.Resolve is { } resolve)
        {
            await Task.Delay(s_pause, time, cancellationToken);
            result = await resolve(cancellationToken);
        }

        return MessagingException.IsOk(result);
    }
}
