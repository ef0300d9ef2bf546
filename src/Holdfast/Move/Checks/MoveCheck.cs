using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Move.Old;
using Holdfast.Storage;
using Holdfast.Values;
using static System.FormattableString;

namespace Holdfast.Move.Checks;

/// <summary>Finds out what would not work after a move. It changes nothing. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <param name="access">The logins that Holdfast will accept; null if it will need none.</param>
internal sealed class MoveCheck(OldStore old, Intake intake, HoldfastOptions options, AccessControl? access, TimeProvider time)
{
    /// <summary>Keys drawn from each database.</summary>
    private const int MostDraws = 10_000;

    /// <summary>With so many draws for each key, a small database is seen whole.</summary>
    private const int DrawsPerKey = 20;

    private bool _hasKeysWithConditions;
    private bool _hasLargeCollections;
    private long _neededBytes;

    public async Task<CheckReport> RunAsync()
    {
        // First of all, so that the script with which Holdfast introduces itself is not among them.
        var commands = OwnScans.Subtract((await old.ReadInfoAsync("commandstats")).Commands);
        var server = await old.DescribeAsync();
        CheckReport report = new($"{server.Product} at {old.Url}");
        SettingsCheck settings = new(options, access, intake, report);
        OldHabits habits = new()
        {
            IsHoldfast = server.IsHoldfast,
            HasLogins = commands.Exists(command => command.Name == "AUTH"),
        };
        if (server.HasOnlyStrings)
        {
            report.Notes.Add(
                "This Holdfast cannot list its sessions, so each comes over when it is used. Only the strings of database 0 do: "
                    + "any hashes, sets, lists and other databases stay behind."
            );
            await CheckEarlierMoveAsync(report);
            settings.Run(habits);
            return report;
        }

        report.Notes.Add(
            $"This check sees only the commands that the old store has received since its start ({server["uptime_in_days"]} days ago) or since CONFIG RESETSTAT."
        );
        if (await old.FindForbiddenCommandsAsync(MoveRights.WholeValues) is [_, ..] forbidden)
        {
            report.Problems.Add($"The old store {OldFailures.Forbids(string.Join(", ", forbidden))}.");
        }
        else
        {
            await CheckEarlierMoveAsync(report);
        }

        if ((await old.ReadInfoAsync("replication")).Replicas is > 0 and var replicas)
        {
            var advice = old.Url.SentinelName is null
                ? "If Sentinel can promote one, give the move the Sentinels: redis+sentinel://HOST:26379/NAME. With this address, "
                    + "it follows a failover only if the name moves to the new primary."
                : "The move follows its Sentinels.";
            report.Notes.Add(Invariant($"The old store has {replicas} {(replicas == 1 ? "replica" : "replicas")}. {advice}"));
        }

        var hasEvicted = (await old.ReadInfoAsync("stats")).EvictedKeys > 0;
        if (hasEvicted)
        {
            report.Notes.Add("The old store evicts keys when its memory is full. Holdfast never does, so give each key a TTL.");
        }

        var counts = await old.CountAsync();
        report.Keys = counts.Sum(count => count.Keys);
        foreach (var (database, keys, _) in counts)
        {
            if (intake.FindObstacle(database) is { } obstacle)
            {
                report.Problems.Add($"{new NotTaken(database, obstacle, keys)}.");
            }
            else
            {
                await SampleAsync(
                    report,
                    database,
                    keys,
                    server.IsHoldfast ? await ListSomeAsync(report, database) : await DrawAsync(database, keys)
                );
            }
        }

        report.Notes.Add($"The copy needs about {SpaceCheck.Describe(_neededBytes)} of disk space.");
        await (intake.Pages is null ? Task.CompletedTask : CheckLargeCollectionsAsync(report));
        CommandCheck commandCheck = new(intake, _hasKeysWithConditions, hasListing: options.ListingKeyFile is not null);
        commandCheck.AddTo(report, commands);
        using CancellationTokenSource late = new(options.Move.Timeout, time);
        settings.Run(
            habits with
            {
                Eviction = await ReadEvictionAsync(hasEvicted),
                KeysWithoutTtl = counts.Sum(count => count.Keys - count.Expiring),
                LastDatabase = counts.LastOrDefault().Database,
                NeedsListing = commandCheck.NeedsListing,
                HasSubscribers = commands.Exists(command => command.Name is "SUBSCRIBE" or "PSUBSCRIBE"),
                HasFlushes = commands.Exists(command => OldFlushes.Commands.Contains(command.Name)),
                Setup = await OldSetup.ReadAsync(old, late.Token),
                Clients = server.IsHoldfast ? new() : await OldClientRules.ReadAsync(old, late.Token),
            }
        );
        return report;
    }

    private async Task CheckEarlierMoveAsync(CheckReport report)
    {
        EarlierMove earlier = new(old);
        if (await earlier.FindObstacleAsync() is { } obstacle)
        {
            report.Problems.Add($"The move would not begin, because {obstacle}.");
        }

        await OwnScans.CountAsync(old, earlier.Scans);
    }

    private async Task CheckLargeCollectionsAsync(CheckReport report)
    {
        if (old.Copies.Warning is { } warning)
        {
            report.Notes.Add(warning);
        }

        if (await old.FindForbiddenCommandsAsync(MoveRights.Items) is [_, ..] forbidden)
        {
            (_hasLargeCollections ? report.Problems : report.Notes).Add(
                $"The old store forbids {string.Join(", ", forbidden)}. A collection above {SpaceCheck.Describe(intake.MostValueBytes)} needs "
                    + "these commands, and smaller ones are slower without them: allow them to the move's user."
            );
        }
    }

    /// <summary>A policy has no effect without a limit. A provider may hide the limit, and then only past evictions tell.</summary>
    private async Task<string?> ReadEvictionAsync(bool hasEvicted)
    {
        var memory = await old.ReadInfoAsync("memory");
        var policy = memory["maxmemory_policy"];
        var isLimited = hasEvicted || memory["maxmemory"] != "0";
        return isLimited && policy?.StartsWith("allkeys-", StringComparison.Ordinal) is true ? policy : null;
    }

    /// <summary>The first keys of a SCAN would be the same in each check, so the sample is drawn at random.</summary>
    private async Task<List<byte[]>> DrawAsync(int database, long keys)
    {
        List<byte[]?> drawn = [];
        foreach (var draws in Enumerable.Range(0, (int)Math.Min(MostDraws, keys * DrawsPerKey)).Chunk(250))
        {
            drawn.AddRange(await Task.WhenAll(draws.Select(_ => old.DrawKeyAsync(database))));
        }

        return [.. drawn.OfType<byte[]>().DistinctBy(name => new ReadOnlyMemory<byte>(name), BytesComparer.Instance)];
    }

    /// <summary>A Holdfast lists in the order of hashes, so its first keys are a random sample.</summary>
    private async Task<List<byte[]>> ListSomeAsync(CheckReport report, int database)
    {
        List<byte[]> names = [];
        long unlisted = 0;
        OldPage? page = null;
        while (page is not { Cursor: 0 } && names.Count + unlisted < MostDraws)
        {
            page = await old.ListAsync(database, page?.Cursor ?? 0);
            names.AddRange(page.Names);
            unlisted += page.Unlisted ?? 0;
        }

        if (unlisted > 0)
        {
            report.Notes.Add(
                $"Database {database} has sessions whose keys are not stored, so they were not checked. An engine that imports "
                    + "sealed entries takes them as they are. Into another one, each comes over when it is used."
            );
        }

        return names;
    }

    private async Task SampleAsync(CheckReport report, int database, long keys, List<byte[]> names)
    {
        List<long> sizes = [];
        var withFieldTtls = 0;
        List<NotTaken> notTaken = [];
        await foreach (var entries in old.ReadAllAsync(database, names, needsFence: false, intake.WholeIfPossible))
        {
            foreach (var (name, found) in entries)
            {
                var entry = await intake.MeasureAsync(old, Databases.KeyOf(database, name), found, needsFence: false);
                report.Types[entry.Type] = report.Types.GetValueOrDefault(entry.Type) + 1;
                _hasKeysWithConditions |= intake.WhyUnsupported(Databases.KeyOf(database, name), Need.Conditions) is null;
                report.LargestBytes = Math.Max(report.LargestBytes, entry.Bytes);
                _hasLargeCollections |= entry.IsLarge;
                sizes.Add(SpaceCheck.BytesOf(entry, intake));
                withFieldTtls += entry.HasFieldTtls ? 1 : 0;
                if (intake.FindObstacle(Databases.KeyOf(database, name), entry) is { } obstacle)
                {
                    notTaken.Add(new(database, obstacle));
                }
            }
        }

        _neededBytes += SpaceCheck.Estimate(keys, sizes);
        if (withFieldTtls > 0)
        {
            NotTaken hashes = new(
                database,
                "fields of the hash have TTLs, which Holdfast lacks. They would live as long as their hash",
                withFieldTtls
            );
            notTaken.Add(hashes);
        }

        if (names.Count > MostDraws / DrawsPerKey)
        {
            report.Notes.Add(
                $"Database {database} was only sampled, so a rare type or size may be missed. 'move finish' lists all that it cannot take."
            );
        }

        report.Problems.AddRange(NotTaken.Sum(notTaken).Select(alike => Invariant($"In a sample of {names.Count:N0}, {alike}.")));
    }
}
