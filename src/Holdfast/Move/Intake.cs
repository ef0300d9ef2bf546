using Holdfast.Configuration;
using Holdfast.Move.Old;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>What the new store can hold. The check before a move and the copy both ask here.</summary>
/// <param name="IsPlain">As <see cref="IEntryStore.IsPlain"/>.</param>
internal sealed record Intake(bool IsPlain, int MostKeyBytes, int MostValueBytes)
{
    public static Intake Of(HoldfastOptions options, bool isPlain) =>
        new(isPlain, options.Limits.MaxKeyBytes, options.Redis.MaxValueBytes);

    /// <summary>Returns why no key of a database can be taken, or null.</summary>
    public string? FindObstacle(int database)
    {
        if (IsPlain && database != 0)
        {
            return "Kask's table has only database 0";
        }

        return database >= Databases.Count ? $"Holdfast has the databases 0 to {Databases.Count - 1}" : null;
    }

    /// <summary>Returns why an entry cannot be taken, or null. The text has nothing of the key or the value.</summary>
    public string? FindObstacle(ReadOnlySpan<byte> name, OldEntry entry)
    {
        if (OldContent.KindOf(entry.Type) is null)
        {
            return $"Holdfast lacks the type {entry.Type}";
        }

        if (entry.Content is null)
        {
            return $"the value is larger than limits.max_value_bytes ({MostValueBytes})";
        }

        if (name.Length > MostKeyBytes)
        {
            return $"the key is longer than limits.max_key_bytes ({MostKeyBytes})";
        }

        if (IsPlain && entry.Content.Kind != Sessions.EntryKind.Bytes)
        {
            return $"Kask's table lacks the type {entry.Type}";
        }

        return IsPlain && !Databases.IsPlainName(name) ? "Kask's table has only keys of UTF-8 without NUL" : null;
    }
}
