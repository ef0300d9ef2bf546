using Holdfast.Configuration;
using Holdfast.Move.Old;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>What the new store can hold. The check before a move and the copy both ask here.</summary>
/// <param name="WhyUnsupported">As <see cref="Capabilities.WhyUnsupported"/>.</param>
internal sealed record Intake(Func<SessionKey, Need, Limitation?> WhyUnsupported, int MostKeyBytes, int MostValueBytes)
{
    public static Intake Of(LimitsOptions limits, RedisOptions redis, Func<SessionKey, Need, Limitation?> whyUnsupported) =>
        new(whyUnsupported, limits.MaxKeyBytes, redis.MaxValueBytes) { DatabaseCount = redis.DatabaseCount };

    /// <summary><c>redis.databases</c>.</summary>
    public int DatabaseCount { get; init; } = Databases.Count;

    /// <summary>Whether <c>listing.key_file</c> has an effect on the store. One that lacks messages then gets them too.</summary>
    public bool CanList => WhyUnsupported(Databases.KeyOf(0, default), Need.WholeDatabase) is null;

    /// <summary>Returns why no key of a database can be taken, or null.</summary>
    public string? FindObstacle(int database)
    {
        if (database >= DatabaseCount)
        {
            return database < Databases.MaxCount
                ? $"Holdfast has the databases 0 to {DatabaseCount - 1}, unless you raise redis.databases"
                : $"Holdfast can have only the databases 0 to {Databases.MaxCount - 1}";
        }

        return database == 0 ? null : Explain(Databases.KeyOf(database, default), Need.Key, "this database");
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

        return (entry.Content.Kind == Sessions.EntryKind.Bytes ? null : Explain(key, Need.Collections, $"the type {entry.Type}"))
            ?? Explain(key, Need.Key, "this key");
    }

    /// <summary>Without the last full stop, which the reports add.</summary>
    private string? Explain(SessionKey key, Need need, string asked) => WhyUnsupported(key, need)?.Explain(asked).TrimEnd('.');
}
