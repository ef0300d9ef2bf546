using Holdfast.Move.Old;
using Holdfast.Storage;
using static System.FormattableString;

namespace Holdfast.Move;

/// <summary>Estimates the disk space that the copy needs. Each failure is a <see cref="StoreFailedException"/>.</summary>
internal static class SpaceCheck
{
    /// <summary>The hash of the key, the header and the seal of an entry, and its part of an index.</summary>
    private const int BytesPerEntry = 100;

    /// <summary>For the log, and for files that are being rewritten.</summary>
    private const double Margin = 1.5;

    /// <summary>A larger value is an index of the whole site, and says nothing about other keys.</summary>
    private const long UniqueBytes = 8 * 1024 * 1024;

    private const int SampledPages = 8;
    private const double BytesPerMebibyte = 1024 * 1024;

    public static string Describe(long bytes) => Invariant($"{Math.Ceiling(bytes / BytesPerMebibyte):N0} MiB");

    /// <param name="sampled">The sizes of some values.</param>
    public static long Estimate(long keys, IReadOnlyCollection<long> sampled) =>
        (long)(
            (
                (keys * (BytesPerEntry + sampled.Where(bytes => bytes <= UniqueBytes).DefaultIfEmpty().Average()))
                + sampled.Where(bytes => bytes > UniqueBytes).Sum()
            ) * Margin
        );

    /// <summary>0 for a value that is not taken. The pages of a sorted set have each member twice.</summary>
    public static long BytesOf(OldEntry entry, Intake intake) =>
        entry.Content is not null ? entry.Bytes
        : intake.TakesInParts(entry) ? entry.Bytes * (entry.Type == "zset" ? 2 : 1)
        : 0;

    /// <summary>Samples the first pages of each database. One huge value can distort that, so the memory of a Redis is the upper bound.</summary>
    private static async Task<long> EstimateAsync(OldStore old, Intake intake)
    {
        var (isHoldfast, bytes, allKeys) = ((await old.DescribeAsync()).IsHoldfast, 0L, 0L);
        foreach (var (database, keys, _) in (await old.CountAsync()).Where(count => intake.FindObstacle(count.Database) is null))
        {
            var sampled = isHoldfast
                ? [.. (await old.ExportAsync(database, 0)).Entries.Select(entry => (long)entry.Bytes.Length)]
                : await SampleAsync(old, intake, database);
            (bytes, allKeys) = (bytes + Estimate(keys, sampled), allKeys + keys);
        }

        var memory = isHoldfast ? null : (await old.ReadInfoAsync("memory")).UsedMemory;
        return Math.Min(bytes, (long?)((memory + (allKeys * BytesPerEntry)) * Margin) ?? bytes);
    }

    private static async Task<List<long>> SampleAsync(OldStore old, Intake intake, int database)
    {
        List<long> sampled = [];
        OldPage? page = null;
        for (var pages = 0; pages < SampledPages && page is not { Cursor: 0 }; pages++)
        {
            page = await old.ListAsync(database, page?.Cursor ?? 0);
            await foreach (var entries in old.ReadAllAsync(database, page.Names, needsFence: false, intake.Whole))
            {
                sampled.AddRange(entries.Select(one => BytesOf(one.Entry, intake)));
            }
        }

        return sampled;
    }

    /// <summary>Fails if the new store knows that it has less than the copy needs.</summary>
    /// <param name="space">Null for a store that cannot see its disk.</param>
    public static async Task DemandAsync(OldStore old, Intake intake, IFreeSpace? space, ILogger logger)
    {
        var bytes = await EstimateAsync(old, intake);
        if (space is null)
        {
            logger.SpaceUnknown(Describe(bytes));
        }
        else if (space.BytesForValues < bytes)
        {
            throw new StoreFailedException(
                $"the copy needs about {Describe(bytes)}, and the disk has {Describe(Math.Max(0, space.BytesForValues))} for sessions: "
                    + "free space or enlarge the disk, and run this again. Nothing was changed, so the servers can still go back"
            );
        }
    }
}
