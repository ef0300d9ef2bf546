using System.Globalization;
using System.Text;

namespace Holdfast.Engines.Cassandra;

/// <summary>Kask's keyspace and table, as CQL.</summary>
public static class SchemaText
{
    /// <summary>The keyspace, with a number of replicas for each data centre.</summary>
    /// <exception cref="ArgumentException">No data centre is given.</exception>
    public static string Keyspace(string keyspace, IReadOnlyCollection<KeyValuePair<string, int>> replication)
    {
        if (replication.Count == 0)
        {
            throw new ArgumentException("A keyspace is replicated in at least one data centre.", nameof(replication));
        }

        StringBuilder text = new(
            $"CREATE KEYSPACE IF NOT EXISTS {Quote(keyspace)} WITH replication = {{'class': 'NetworkTopologyStrategy'"
        );
        foreach ((string dataCenter, int factor) in replication)
        {
            text.Append(CultureInfo.InvariantCulture, $", {Literal(dataCenter)}: {factor}");
        }

        return text.Append('}').ToString();
    }

    /// <summary>The table with Kask's columns. It remembers a delete for longer than the sessions of common frameworks live.</summary>
    public static string Table(string keyspace, string table) => Table(keyspace, table, DeleteGrace.SecondsFor());

    /// <summary>The table of the atomic keys beside Kask's, and the small one in which the instances agree on their patterns.</summary>
    /// <param name="keyspace">The keyspace.</param>
    /// <param name="table">The name of Kask's table.</param>
    public static IReadOnlyList<string> AtomicTables(string keyspace, string table) =>
        [
            $"CREATE TABLE IF NOT EXISTS {Quote(keyspace)}.{Quote(AtomicName(table))} "
                + "(key blob PRIMARY KEY, kind int, value blob, ends_at_ms bigint, hides_until_ms bigint, version bigint, receipts blob)",
            // Each instance that has stopped leaves a tombstone in the one partition, so these must go soon.
            $"CREATE TABLE IF NOT EXISTS {Quote(keyspace)}.{Quote(PatternsName(table))} "
                + "(scope text, name text, value text, PRIMARY KEY (scope, name)) WITH gc_grace_seconds = 86400",
        ];

    internal static string Table(string keyspace, string table, int graceSeconds) =>
        $"CREATE TABLE IF NOT EXISTS {Quote(keyspace)}.{Quote(table)} (key text PRIMARY KEY, value blob) {WithGrace(graceSeconds)}";

    internal static string SetGrace(string keyspace, string table, int graceSeconds) =>
        $"ALTER TABLE {Quote(keyspace)}.{Quote(table)} {WithGrace(graceSeconds)}";

    internal static string AtomicName(string table) => Beside(table, "_atomic");

    internal static string PatternsName(string table) => Beside(table, "_patterns");

    /// <summary>A name in quotes, which keep its case and allow keywords.</summary>
    internal static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    internal static string Literal(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private static string WithGrace(int seconds) =>
        string.Create(CultureInfo.InvariantCulture, $"WITH gc_grace_seconds = {seconds}");

    /// <summary>Cassandra allows names of 48 letters.</summary>
    private static string Beside(string table, string suffix) => table[..Math.Min(table.Length, 48 - suffix.Length)] + suffix;
}
