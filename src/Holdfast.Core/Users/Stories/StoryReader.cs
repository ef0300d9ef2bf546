using System.Text;
using Holdfast.Sessions;
using Holdfast.Users.History;
using Holdfast.Users.Sampling;

namespace Holdfast.Users.Stories;

/// <summary>Collects the facts about a key or a cookie. Its reads renew nothing, and count as no use.</summary>
internal sealed class StoryReader(IEntryStore store, UserWatch users)
{
    /// <summary>With a thousand databases, a whole search can outlast the command that waits for it.</summary>
    private const long SearchMs = 10_000;

    /// <inheritdoc cref="Cookies.KeysOf" path="/param"/>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task<SessionStory> ReadAsync(string text, string? prefix, int? database, CancellationToken cancellationToken)
    {
        await users.Flushes.RefreshAsync(cancellationToken);
        var inUse = users.Sample.Sessions.ToLookup(session => session.Database);
        var (found, occupied) = await store.Capabilities.FindDatabasesAsync(cancellationToken);
        if (found.Status != StoreStatus.Ok)
        {
            throw StoreFailedException.Of(found);
        }

        var (beganMs, skipped) = (store.NowMs, 0);
        List<SessionKey> named = [];
        List<KeyFacts> facts = [];
        foreach (var some in Enumerable.Range(0, users.DatabaseCount).OrderByDescending(IsLikely).Chunk(Databases.Count))
        {
            if (!IsLikely(some[0]) && store.NowMs - beganMs > SearchMs)
            {
                skipped += some.Length;
                continue;
            }

            var keys = (
                from number in some
                from name in Cookies.KeysOf(text, prefix)
                select Databases.KeyOf(number, Encoding.UTF8.GetBytes(name))
            ).ToList();
            named.AddRange(keys);
            facts.AddRange(await ReadAsync(keys, cancellationToken));
        }

        // The sample knows the keys of an application with a prefix of its own.
        if (!facts.Exists(key => key.LiveUntilMs is not null || key.End is not null || key.LastHitMs is not null))
        {
            facts.AddRange(
                await ReadAsync(named.SelectMany(key => users.Sample.WithIdOf(key)).Select(twin => twin.Key), cancellationToken)
            );
        }

        if (database is null && inUse.Sum(sessions => sessions.Count()) >= SessionSample.MinCertain)
        {
            facts = facts.ConvertAll(key =>
                key with
                {
                    IsFlushOfCache = !inUse.Contains(key.Database) && key.Flush?.By != Origins.Operator,
                }
            );
        }

        var story = new StoryTeller(store.NowMs, users.History.RetentionMs, store.Traits.KeepsExpired, users.Read().Loss).Tell(
            facts,
            database
        );
        var gap =
            $"The time was too short to search {skipped} databases that seem unused. To search one, name it with --database.";
        return skipped == 0 ? story : story with { Notes = [.. story.Notes, gap] };

        bool IsLikely(int number) => number == database || inUse.Contains(number) || occupied.Contains(number);
    }

    private async Task<List<KeyFacts>> ReadAsync(IEnumerable<SessionKey> keys, CancellationToken cancellationToken)
    {
        const int KeysAtOnce = 64;
        List<KeyFacts> facts = [];
        foreach (var some in keys.Distinct().Where(key => store.Supports(key, Need.Key)).Chunk(KeysAtOnce))
        {
            facts.AddRange(await Task.WhenAll(some.Select(key => ReadAsync(key, cancellationToken))));
        }

        return facts;
    }

    private async Task<KeyFacts> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync(key, cancellationToken);
        read.Entry?.Value.Dispose();
        if (read.Status is not (StoreStatus.Ok or StoreStatus.NotFound))
        {
            throw StoreFailedException.Of(read.Result);
        }

        var (database, watched) = (Databases.DatabaseOf(key.Utf8.Span)!.Value, users.Sample.Find(key));
        return new(database)
        {
            LiveUntilMs = read.Entry?.EndsAtMs,
            TtlSeconds = read.Entry?.TtlSeconds ?? 0,
            End = read.Expired is { } expired
                ? KeyRecord.Of(expired)
                : (await users.History.ReadEndsAsync([key], cancellationToken))[0],
            Expiry = (await users.History.ReadAsync([key], RecordKind.Expired, cancellationToken))[0],
            Trouble = (await users.History.ReadAsync([key], RecordKind.Failed, cancellationToken))[0],
            Flush = users.Flushes.LastOf(database),
            Loss = watched?.Loss,
            LastHitMs = watched?.LastHitMs,
        };
    }
}
