using System.Buffers;
using Holdfast.Storage;

namespace Holdfast.Move.Old;

/// <summary>The entries of a Holdfast without scripts: one on Kask's table, or version 0.2.</summary>
/// <remarks>
/// It looks at the fence after each step. A change that meets the fence may have reached the old store too, which does no harm: each change of
/// such a store can be repeated. A condition is a read before the write.
/// </remarks>
/// <param name="nowMs">The clock of the new store.</param>
internal sealed class StringEntries(OldConnection connection, Func<long> nowMs) : IOldEntries
{
    private const int NoEnd = -1;
    private const int Missing = -2;

    private static readonly Limitation s_limitation = new(
        $"the old store has only strings in database 0, and cannot serve {Limitation.Asked}",
        "Use that after 'holdfast move finish'."
    );

    /// <inheritdoc cref="Capabilities.WhyUnsupported"/>
    public static Limitation? WhyUnsupported(SessionKey key, Need need) =>
        need == Need.SessionCount || (need == Need.Key && HasKey(key)) ? null : s_limitation;

    public async Task<OldRead> ReadAsync(
        string fence,
        int database,
        IReadOnlyList<byte[]> names,
        bool needsVersions,
        WholeLimit whole
    )
    {
        var entry = names.Count > 0 && HasKey(Databases.KeyOf(database, names[0])) ? await ReadAsync(names[0]) : null;
        return new(await connection.ExistsAsync(fence), names.Count > 0 ? [entry] : []);
    }

    public async Task<WriteResult?> CommitAsync(string fence, IReadOnlyList<Change> changes, IReadOnlyList<OldStep> steps)
    {
        var first = WriteResult.Ok;
        foreach (var change in changes)
        {
            var result = await ApplyAsync(change);
            first = first.Status == StoreStatus.Ok ? result : first;
        }

        return await connection.ExistsAsync(fence) ? null : first;
    }

    /// <summary>Such a store cannot try a write without making it.</summary>
    public Task<IReadOnlyList<string>> FindForbiddenCommandsAsync(string fence, MoveRights rights) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    private static bool HasKey(SessionKey key) => Databases.IsPlainName(key.Utf8.Span);

    private async Task<OldEntry?> ReadAsync(byte[] name)
    {
        if ((byte[]?)await connection.ExecuteAsync(0, "GET", name) is not { } value)
        {
            return null;
        }

        var seconds = (long)await connection.ExecuteAsync(0, "TTL", name);
        var endsAtMs = seconds == NoEnd ? 0 : nowMs() + (Math.Max(seconds, 1) * 1000);
        return seconds == Missing ? null : new("string", value.Length, endsAtMs, new OldContent(EntryKind.Bytes, value));
    }

    private async Task<WriteResult> ApplyAsync(Change change)
    {
        if (change.Kind == ChangeKind.Flush || change.EntryKind != EntryKind.Bytes || !HasKey(change.Key))
        {
            throw new StoreFailedException("the old store has only strings in database 0, until 'holdfast move finish'")
            {
                IsPermanent = true,
            };
        }

        var name = change.Key.Utf8.ToArray();
        var life = SessionTtl.Until(change.EndsAtMs, nowMs());
        if (change.Condition == Condition.Present && (long)await connection.ExecuteAsync(0, "EXISTS", name) == 0)
        {
            return WriteResult.NotFound;
        }

        switch (change.Kind)
        {
            case ChangeKind.Put:
                object[] end = life.IsNever ? [] : ["EX", life.Seconds];
                object[] condition = change.Condition == Condition.Absent ? ["NX"] : [];
                var reply = await connection.ExecuteAsync(0, "SET", [name, change.Value.ToArray(), .. end, .. condition]);
                return reply.IsNull ? WriteResult.Exists : WriteResult.Ok;
            case ChangeKind.Renew when life.IsNever:
                throw new StoreFailedException("the old store cannot take the end from a session, until 'holdfast move finish'")
                {
                    IsPermanent = true,
                };
            case ChangeKind.Renew:
                await connection.ExecuteAsync(0, "EXPIRE", name, life.Seconds);
                return WriteResult.Ok;
            case ChangeKind.Delete:
                await connection.ExecuteAsync(0, "DEL", name);
                return WriteResult.Ok;
            default:
                return WriteResult.Ok;
        }
    }
}
