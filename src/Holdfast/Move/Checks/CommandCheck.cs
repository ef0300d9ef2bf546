using System.Text;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Storage;
using static System.FormattableString;

namespace Holdfast.Move.Checks;

/// <summary>Holds the commands that an old store has run against Holdfast's table of commands.</summary>
/// <param name="hasKeysWithConditions">Whether the new store meets <see cref="Need.Conditions"/> for any key that was sampled.</param>
/// <param name="hasListing">Whether <c>listing.key_file</c> is set.</param>
internal sealed class CommandCheck(Intake intake, bool hasKeysWithConditions, bool hasListing)
{
    /// <summary>A check or a move sends these. A site that counts subscribers also sends SUBSCRIBE.</summary>
    private static readonly string[] s_own =
    [
        "RANDOMKEY",
        "ACL",
        "ACL LIST",
        "EXPORTKEYS",
        "EXPORTPAGES",
        "EXPORTSEALED",
        "HPEXPIRETIME",
        "PUBSUB",
        "PUBSUB NUMSUB",
    ];

    /// <summary>Replicas, monitoring and operators send these, and client libraries that work without them.</summary>
    private static readonly string[] s_ofTools = ["CONFIG", "CLIENT", "CLUSTER", "LATENCY", "MEMORY", "MODULE", "SENTINEL"];

    private static readonly Obstacle s_noListing = new(
        $"this needs the setting listing.key_file. '{SettingsCheck.CreateListingKey}' creates its file."
    );

    /// <summary>Whether <see cref="AddTo"/> has met a command that lacks only <c>listing.key_file</c>.</summary>
    public bool NeedsListing { get; private set; }

    public void AddTo(CheckReport report, IEnumerable<(string Name, long Calls)> commands)
    {
        var used = commands
            .Where(command => !s_own.Contains(command.Name))
            .OrderBy(command => command.Name, StringComparer.Ordinal)
            .ToList();
        foreach (var alike in used.GroupBy(command => FindObstacle(command.Name)))
        {
            if (alike.Key is not { } obstacle)
            {
                report.Offered.AddRange(alike.Select(command => command.Name));
                continue;
            }

            NeedsListing |= obstacle == s_noListing;
            var calls = alike.Select(command =>
                Invariant($"{command.Name} ({command.Calls:N0} {(command.Calls == 1 ? "call" : "calls")})")
            );
            (obstacle.IsNote ? report.Notes : report.Problems).Add($"{string.Join(", ", calls)}: {obstacle.Text}");
        }

        if (used.Exists(command => command.Name is "SUBSCRIBE" or "PUBLISH" && FindObstacle(command.Name) is not null))
        {
            report.Notes.Add(
                "Sentinel and StackExchange.Redis send SUBSCRIBE and PUBLISH by themselves, and sessions work without that."
            );
        }
    }

    private Obstacle? FindObstacle(string name)
    {
        var words = name.Split(' ');
        var row = CommandTable.Find(Encoding.ASCII.GetBytes(words[0]));
        if (row is null || (words is [_, var subcommand] && row.Subcommands?.Refuses(subcommand) == true))
        {
            var family = UnknownCommands.FamilyOf(words[0]);
            if (s_ofTools.Contains(words[0]) || family is UnknownCommands.Replication or UnknownCommands.Management)
            {
                return new("not supported. Usually only replicas, tools and operators send this.", IsNote: true);
            }

            return new("not supported by Holdfast. That part of the application needs a Redis of its own.");
        }

        if (name is "BGSAVE" or "LASTSAVE")
        {
            return new(
                "this needs backup.path, and a backup is a folder instead of dump.rdb. See docs/storage/embedded.md.",
                IsNote: true
            );
        }

        if (name == "WAIT")
        {
            return new(
                "after the move, this counts the replicas of Holdfast's storage, which may be 0. See docs/reference/redis-differences.md.",
                IsNote: true
            );
        }

        if (name == "CLIENT TRACKING")
        {
            return new(
                "Holdfast allows no client-side caching. It takes this only with OPTIN, as valkey-go sends it.",
                IsNote: true
            );
        }

        if (name == "CONFIG SET")
        {
            return new($"Holdfast takes only {KeyEventClasses.Name}. As a rule only operators set anything else.", IsNote: true);
        }

        // The statistics do not tell which keys a command has met. The empty name stands for any key of database 0.
        if (row.Need is { } need && intake.WhyUnsupported(Databases.KeyOf(0, default), need) is { } limitation)
        {
            if (need == Need.Messages && intake.CanList)
            {
                return s_noListing;
            }

            return hasKeysWithConditions && need is not (Need.AllDatabases or Need.Messages)
                ? new(
                    $"this works for some keys only, so check where it is sent. {limitation.Explain("this for the others")}",
                    IsNote: true
                )
                : new(limitation.Explain("this"));
        }

        return row.Operation == Operation.List && !hasListing ? s_noListing : null;
    }

    private sealed record Obstacle(string Text, bool IsNote = false);
}
