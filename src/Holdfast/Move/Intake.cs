using Holdfast.Configuration;
using Holdfast.Move.Old;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>What the new store can hold. The check before a move and the copy both ask here.</summary>
/// <param name="IsPlain">As <see cref="IEntryStore.IsPlain"/>.</param>
/// <param name="IsPlainKey">As <see cref="IEntryStore.IsPlainKey"/>.</param>
internal sealed record Intake(bool IsPlain, Func<SessionKey, bool> IsPlainKey, int MostKeyBytes, int MostValueBytes)
{
    public static Intake Of(HoldfastOptions options, bool isPlain, Func<SessionKey, bool> isPlainKey) =>
        new(isPlain, isPlainKey, options.Limits.MaxKeyBytes, options.Redis.MaxValueBytes);

    /// <summary>Returns why no key of a database can be taken, or null.</summary>
    public string? FindObstacle(int database)
    {
        if (database >= Databases.Count)
        {
            return $"Holdfast has the databases 0 to {Databases.Count - 1}";
        }

        return database != 0 && IsPlainKey(Databases.KeyOf(database, default))
            ? "Kask's table has only database 0, and 'holdfast schema apply' has not created the other table"
            : null;
    }

    /// <summary>Returns why an entry cannot be taken, or null. The text has nothing of the key or the value.</summary>
    public string? FindObstacle(SessionKey key, OldEntry entry)
    {
        if (OldContent.KindOf(entry.Type) is null)
        {
            return $"Holdfast lacks the type {entry.Type}";
        }

        if (entry.Content is null)
        {
            return $"the value is larger than limits.max_value_bytes ({MostValueBytes})";
        }

        if (Databases.NameOf(key).Length > MostKeyBytes)
        {
            return $"the key is longer than limits.max_key_bytes ({MostKeyBytes})";
        }

        if (IsPlainKey(key) && entry.Content.Kind != Sessions.EntryKind.Bytes)
        {
            return $"Kask's table lacks the type {entry.Type}, and cassandra.atomic_keys has no pattern for the key";
        }

        return IsPlainKey(key) && !Databases.IsPlainName(key.Utf8.Span)
            ? "Kask's table has only keys of UTF-8 without NUL"
            : null;
    }
}
