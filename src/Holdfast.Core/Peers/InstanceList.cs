using System.Text.Json;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Peers;

/// <summary>The rows of all instances. They are one entry of the store, because Kask's table cannot list its keys.</summary>
/// <remarks>On that table, a write can undo another instance's. So each instance checks its row whenever it reads the list.</remarks>
public sealed class InstanceList(IEntryStore store)
{
    public const int MaxRows = 256;
    public const long ForgetAfterMs = 10 * TimeSpan.MillisecondsPerMinute;

    private const int RemovalAttempts = 8;
    private const long RenewAfterMs = 30_000;
    private const long OutdatedAfterMs = 3 * RenewAfterMs;
    private const long MissedAfterMs = RenewAfterMs + 10_000;

    private readonly RecordStore _records = new(store);

    public static bool HasMissedRenewal(InstanceRow row, long nowMs) => nowMs - row.NotedMs > MissedAfterMs;

    public static bool IsOutdated(InstanceRow row, long nowMs) => nowMs - row.NotedMs > OutdatedAfterMs;

    /// <summary>Returns the list with a current row of this instance, or null if it has one.</summary>
    /// <param name="isFirst">True to drop the rows of other processes in this instance's place. Earlier ones go anyway, as after a restore.</param>
    public static List<InstanceRow>? Renew(List<InstanceRow> rows, InstanceRow own, bool isFirst, long nowMs)
    {
        if (rows.Exists(row => row.Id == own.Id && Math.Abs(nowMs - row.NotedMs) < RenewAfterMs))
        {
            return null;
        }

        var others = rows.Where(row => row.Id != own.Id && nowMs - row.NotedMs < ForgetAfterMs)
            .Where(row => row.Place != own.Place || !(isFirst || row.Started < own.Started))
            .OrderByDescending(row => row.NotedMs);
        return [own with { NotedMs = nowMs }, .. others.Take(MaxRows - 1)];
    }

    /// <summary>Reads the list, and stores a change of it. Returns the list as it is then, or null if it cannot be read.</summary>
    /// <param name="change">Returns null to change nothing.</param>
    public async Task<List<InstanceRow>?> UpdateAsync(
        Func<List<InstanceRow>, List<InstanceRow>?> change,
        CancellationToken cancellationToken
    )
    {
        List<InstanceRow>? stored = null;
        try
        {
            return await _records.UpdateAsync(
                RecordFamilies.Instances.Key,
                record =>
                    change(stored = Parse(record.Bytes)) is { } changed
                        ? (changed, PutOf(changed, record))
                        : (stored, (Change?)null),
                cancellationToken
            );
        }
        catch (StoreFailedException)
        {
            return stored; // a storage that takes no writes still tells the peers
        }
    }

    /// <summary>Removes a row. Tries again if the write fails, because a row that stays holds up a move out.</summary>
    public async Task RemoveAsync(string id, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < RemovalAttempts; attempt++)
        {
            var listed = await UpdateAsync(rows => HasRow(rows) ? rows.FindAll(row => row.Id != id) : null, cancellationToken);
            if (listed is null || !HasRow(listed))
            {
                return;
            }
        }

        bool HasRow(List<InstanceRow> rows) => rows.Exists(row => row.Id == id);
    }

    private Change PutOf(List<InstanceRow> rows, OwnRecord record) =>
        record.Replace(
            JsonSerializer.SerializeToUtf8Bytes(rows, PeerJson.Default.ListInstanceRow),
            _records.NowMs + ForgetAfterMs
        );

    /// <summary>A damaged list counts as empty, so the instances write it anew.</summary>
    private static List<InstanceRow> Parse(byte[]? value)
    {
        try
        {
            var rows = value is null ? null : JsonSerializer.Deserialize(value, PeerJson.Default.ListInstanceRow);
            return [.. rows?.OfType<InstanceRow>() ?? []];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
