using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>What a host knows about the copies of its commits.</summary>
internal sealed partial record Replication
{
    /// <summary>The setting <c>synchronous_standby_names</c>.</summary>
    public string StandbyNames { get; init; } = "";

    /// <summary>The setting <c>synchronous_commit</c>, as it holds for the writes of clients. It is never <c>off</c> or <c>local</c>.</summary>
    public string CommitLevel { get; init; } = "on";

    /// <summary>True if that is <c>remote_apply</c> for the whole server. A setting of a role would not reach connections that are open.</summary>
    public bool WaitsForReplay { get; init; }

    /// <summary>The number of standbys that are connected, synchronous or not. Null if the server does not tell.</summary>
    public int? Connected { get; init; }

    /// <summary>The names of the standbys that can confirm commits. Null if the user lacks <c>pg_read_all_stats</c>.</summary>
    public IReadOnlyList<string>? Candidates { get; init; }

    /// <summary>The names of the <see cref="WalReceivers"/> that can confirm commits, but are no standbys.</summary>
    public IReadOnlyList<string> OtherCandidates { get; init; } = [];

    /// <summary>How many of those may confirm a commit now. The rest take over when a standby leaves.</summary>
    public int OthersConfirming { get; init; }

    /// <summary>How many standbys are sure to have an acknowledged commit.</summary>
    public int Guaranteed => Math.Max(Required - OthersConfirming, 0);

    /// <summary>The position in the WAL up to which a synchronous standby has flushed; 0 for unknown.</summary>
    public long Confirmed { get; init; }

    /// <summary>True if a commit has waited for a standby for more than a second.</summary>
    public bool CommitsWait { get; init; }

    /// <summary>On a standby: the connection string by which it streams. Null if it does not, or the user may not see it.</summary>
    public string? Upstream { get; init; }

    /// <summary>How many receivers must confirm a commit before it is acknowledged.</summary>
    public int Required
    {
        get
        {
            if (string.IsNullOrWhiteSpace(StandbyNames))
            {
                return 0;
            }

            Match number = RequiredNumber().Match(StandbyNames);
            return number.Success ? int.Parse(number.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : 1;
        }
    }

    /// <summary>True if commits cannot be acknowledged.</summary>
    public bool LacksStandby =>
        Required > 0 && (CommitsWait || (Candidates?.Count ?? Connected) + OtherCandidates.Count < Required);

    /// <summary>On a standby: its name in the list of the primary.</summary>
    public string? OwnName =>
        Upstream is null
            ? null
            : ApplicationName().Matches(Upstream).MinBy(name => name.Groups["fallback"].Success)?.Groups["name"].Value;

    /// <summary>True if <see cref="StandbyNames"/> has this name, or a star.</summary>
    public bool Lists(string name) =>
        ListNames().Any(listed => listed == "*" || listed.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The names in <see cref="StandbyNames"/>, whether or not those standbys are connected.</summary>
    public IEnumerable<string> ListNames() =>
        ListedName()
            .Matches(StandbyNames, RequiredNumber().Match(StandbyNames).Length)
            .Select(listed => listed.Groups["name"].Value.Replace("\"\"", "\"", StringComparison.Ordinal));

    [GeneratedRegex("""(?<name>[^\s,()"]+)|(?:"(?<name>(?:[^"]|"")*)")""")]
    private static partial Regex ListedName();

    [GeneratedRegex(@"^\s*(?:any|first)?\s*([0-9]{1,9})\s*\(", RegexOptions.IgnoreCase)]
    private static partial Regex RequiredNumber();

    [GeneratedRegex("(?:^| )(?<fallback>fallback_)?application_name=(?:'(?<name>[^']*)'|(?<name>[^ ]+))")]
    private static partial Regex ApplicationName();
}
