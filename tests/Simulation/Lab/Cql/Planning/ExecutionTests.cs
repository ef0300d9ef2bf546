using Holdfast.Lab.Cql;
using Holdfast.Lab.Cql.Planning;
using Holdfast.Lab.Protocol;
using Xunit;
using static Holdfast.Lab.Tests.Cql.Planning.SingleReplica;

namespace Holdfast.Lab.Tests.Cql.Planning;

public sealed class ExecutionTests
{
    private const string Values = "CREATE TABLE ks.values (key text PRIMARY KEY, value text)";
    private const string Events = "CREATE TABLE ks.events (a text, c text, v int, PRIMARY KEY (a, c))";

    [Fact]
    public void What_was_written_is_read_until_its_ttl_is_over()
    {
        SingleReplica replica = new(Values);
        replica.Run("INSERT INTO ks.values (key, value) VALUES (?, ?) USING TTL ?", Text("k"), Text("v"), Int(60));
        Assert.Equal("v 60", replica.Show("SELECT value, TTL(value) FROM ks.values WHERE key = ?", Text("k")));
        replica.NowMicros += 59_000_000;
        Assert.Equal("v 1", replica.Show("SELECT value, TTL(value) FROM ks.values WHERE key = 'k'"));
        replica.NowMicros += 1_000_000;
        Assert.Equal("", replica.Show("SELECT value, TTL(value) FROM ks.values WHERE key = 'k'"));
    }

    [Fact]
    public void A_write_with_an_older_timestamp_changes_nothing()
    {
        SingleReplica replica = new(Values);
        replica.Run("INSERT INTO ks.values (key, value) VALUES ('k', 'new') USING TIMESTAMP 10");
        replica.Run("INSERT INTO ks.values (key, value) VALUES ('k', 'old') USING TIMESTAMP 9");
        Assert.Equal("new 10", replica.Show("SELECT value, WRITETIME(value) FROM ks.values WHERE key = 'k'"));
        replica.Run("DELETE FROM ks.values USING TIMESTAMP 9 WHERE key = 'k'");
        Assert.Equal("new", replica.Show("SELECT value FROM ks.values WHERE key = 'k'"));
        replica.Run("DELETE FROM ks.values USING TIMESTAMP 10 WHERE key = 'k'");
        Assert.Equal("", replica.Show("SELECT value FROM ks.values WHERE key = 'k'"));
    }

    [Fact]
    public void An_update_lives_as_long_as_it_says_and_is_as_old_as_it_says()
    {
        SingleReplica replica = new(Values);
        replica.Run("UPDATE ks.values USING TTL 60 AND TIMESTAMP 10 SET value = 'new' WHERE key = 'k'");
        replica.Run("UPDATE ks.values USING TIMESTAMP ? AND TTL ? SET value = ? WHERE key = ?", Bigint(9), Int(1), Text("old"), Text("k"));
        Assert.Equal("new 60 10", replica.Show("SELECT value, TTL(value), WRITETIME(value) FROM ks.values WHERE key = 'k'"));
        replica.NowMicros += 60_000_000;
        Assert.Equal("", replica.Show("SELECT key FROM ks.values"));
    }

    [Fact]
    public void A_client_timestamp_stamps_a_write_without_one_of_its_own()
    {
        SingleReplica replica = new(Values);
        var plan = (MutationPlan)replica.Bind("INSERT INTO ks.values (key, value) VALUES ('k', 'v')", 77);
        Assert.Equal(77, plan.Mutation.Update.Rows[0].Cells[0].Timestamp);
    }

    [Fact]
    public void An_inserted_row_outlives_its_values_and_an_updated_one_does_not()
    {
        SingleReplica replica = new(Values);
        replica.Run("INSERT INTO ks.values (key, value) VALUES ('inserted', 'v')");
        replica.Run("UPDATE ks.values SET value = 'v' WHERE key = 'updated'");
        replica.Run("UPDATE ks.values SET value = null WHERE key = 'inserted'");
        replica.Run("UPDATE ks.values SET value = null WHERE key = 'updated'");
        Assert.Equal("inserted null", replica.Show("SELECT key, value FROM ks.values"));
    }

    [Fact]
    public void Null_deletes_a_column_and_unset_leaves_it()
    {
        SingleReplica replica = new(Values);
        replica.Run("INSERT INTO ks.values (key, value) VALUES ('k', 'v')");
        replica.Run("INSERT INTO ks.values (key, value) VALUES ('k', ?)", BoundValue.Unset);
        Assert.Equal("v", replica.Show("SELECT value FROM ks.values WHERE key = 'k'"));
        replica.Run("INSERT INTO ks.values (key, value) VALUES ('k', ?)", BoundValue.Null);
        Assert.Equal("null", replica.Show("SELECT value FROM ks.values WHERE key = 'k'"));
    }

    [Fact]
    public void Rows_of_a_partition_come_in_their_clustering_order()
    {
        SingleReplica replica = new(Events);
        foreach (string c in new[] { "b", "aa", "c" })
        {
            replica.Run("INSERT INTO ks.events (a, c, v) VALUES ('a', ?, ?)", Text(c), Int(c.Length));
        }

        const string where = "FROM ks.events WHERE a = 'a'";
        Assert.Equal("aa 2 | b 1 | c 1", replica.Show($"SELECT c, v {where}"));
        Assert.Equal("aa | b", replica.Show($"SELECT c {where} LIMIT 2"));
        Assert.Equal("b", replica.Show($"SELECT c {where} AND c = 'b'"));

        replica.Run($"DELETE {where} AND c = 'b'");
        Assert.Equal("aa | c", replica.Show($"SELECT c {where}"));
        replica.Run($"DELETE {where}");
        Assert.Equal("", replica.Show($"SELECT c {where}"));
    }

    [Fact]
    public void A_scan_goes_from_after_one_token_up_to_another()
    {
        SingleReplica replica = new(Values);
        for (int i = 0; i < 6; i++)
        {
            replica.Run("INSERT INTO ks.values (key) VALUES (?)", Text($"k{i}"));
        }

        const string scan = "SELECT token(key) FROM ks.values";
        string[] tokens = replica.Show(scan).Split(" | ");
        Assert.Equal(6, tokens.Length);
        Assert.Equal(tokens[..4], replica.Show($"{scan} LIMIT 4").Split(" | "));
        Assert.Equal(tokens[2..5], replica.Show($"{scan} WHERE token(key) > {tokens[1]} AND token(key) <= {tokens[4]}").Split(" | "));
        replica.Run("TRUNCATE ks.values");
        Assert.Equal("", replica.Show(scan));
    }

    [Fact]
    public void Functions_name_their_columns_as_Cassandra_does()
    {
        SingleReplica replica = new(Values);
        var columns = replica.Prepare("SELECT value, TTL(value), writetime(value), token(key), now() FROM ks.values").ResultColumns;
        Assert.Equal(["value", "ttl(value)", "writetime(value)", "system.token(key)", "system.now()"], columns.Select(c => c.Name));
        Assert.Equal("text int bigint bigint timeuuid", string.Join(' ', columns.Select(c => c.Type)));
    }

    [Fact]
    public void A_wrong_number_of_values_is_refused()
    {
        SingleReplica replica = new(Values);
        var refused = Assert.Throws<CqlException>(() => replica.Run("SELECT * FROM ks.values WHERE key = ?"));
        Assert.Equal("Invalid amount of bind variables", refused.Message);
    }
}
