using Holdfast.Lab.Cql;
using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Protocol;
using Xunit;

namespace Holdfast.Lab.Tests.Cql.Schema;

public sealed class SchemaChangerTests
{
    private const string Keyspace = "CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': '3'}";

    [Fact]
    public void Equal_schemas_have_equal_versions_whichever_node_made_them_and_any_change_gives_another()
    {
        var one = Apply(SchemaState.Initial, Keyspace).Schema;
        var other = Apply(SchemaState.Initial, Keyspace).Schema;
        Assert.Equal(one.Version, other.Version);
        HashSet<Guid> versions = [SchemaState.Initial.Version, one.Version];
        foreach (string change in new[]
        {
            "CREATE TABLE ks.t (k int PRIMARY KEY, v int)", "CREATE TABLE ks.u (k int PRIMARY KEY, v int)",
        })
        {
            one = Apply(one, change).Schema;
            Assert.True(versions.Add(one.Version), change);
        }
    }

    [Fact]
    public void A_change_says_what_was_created()
    {
        var created = Apply(SchemaState.Initial, Keyspace);
        Assert.Equal(("ks", null), Said(created));
        var table = Apply(created.Schema, "CREATE TABLE t (k int PRIMARY KEY)", "ks");
        Assert.Equal(("ks", "t"), Said(table));
    }

    [Theory]
    [InlineData("CREATE KEYSPACE IF NOT EXISTS ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")]
    [InlineData("CREATE TABLE IF NOT EXISTS ks.t (other int PRIMARY KEY)")]
    public void What_is_already_so_is_no_change(string statement)
    {
        var schema = Apply(Apply(SchemaState.Initial, Keyspace).Schema, "CREATE TABLE ks.t (k int PRIMARY KEY)").Schema;
        var result = Apply(schema, statement);
        Assert.Null(result.Change);
        Assert.Same(schema, result.Schema);
    }

    [Fact]
    public void A_table_created_again_is_another_table()
    {
        var schema = Apply(SchemaState.Initial, Keyspace).Schema;
        var first = Apply(schema, "CREATE TABLE ks.t (k int PRIMARY KEY)", nowMicros: 1).Schema.FindTable("ks", "t")!;
        var second = Apply(schema, "CREATE TABLE ks.t (k int PRIMARY KEY)", nowMicros: 2).Schema.FindTable("ks", "t")!;
        Assert.NotEqual(first.Id, second.Id);
    }

    [Theory]
    [InlineData(Keyspace, ErrorCode.AlreadyExists, "Cannot add existing keyspace \"ks\"")]
    [InlineData("CREATE TABLE ks.t (k int PRIMARY KEY)", ErrorCode.AlreadyExists, "Cannot add already existing table \"t\" to keyspace \"ks\"")]
    [InlineData("CREATE TABLE nope.t (k int PRIMARY KEY)", ErrorCode.Invalid, "Keyspace 'nope' doesn't exist")]
    [InlineData("CREATE TABLE ks.u (k int)", ErrorCode.Invalid, "No PRIMARY KEY specifed for table 'u' (exactly one required)")]
    [InlineData("CREATE TABLE ks.u (k int PRIMARY KEY, k int)", ErrorCode.Invalid, "Duplicate column 'k' declaration for table 'u'")]
    [InlineData("CREATE TABLE ks.u (k int, PRIMARY KEY (x))", ErrorCode.Invalid, "Unknown column 'x' referenced in PRIMARY KEY for table 'u'")]
    [InlineData("CREATE TABLE ks.u (k nope PRIMARY KEY)", ErrorCode.Invalid, "The type nope is not part of the lab")]
    [InlineData("CREATE TABLE ks.u (k uuid PRIMARY KEY)", ErrorCode.Invalid, "Columns of the lab are text, blob, int or bigint, and clustering columns are text")]
    [InlineData("CREATE KEYSPACE k2 WITH replication = {'class': 'Nope'}", ErrorCode.Configuration, "Unable to find replication strategy class 'org.apache.cassandra.locator.Nope'")]
    [InlineData("CREATE KEYSPACE k2 WITH replication = {'class': 'NetworkTopologyStrategy', 'dc9': 1}", ErrorCode.Configuration, "Unrecognized strategy option {dc9} passed to NetworkTopologyStrategy for keyspace k2")]
    public void What_cannot_be_is_refused(string statement, object code, string message)
    {
        var schema = Apply(Apply(SchemaState.Initial, Keyspace).Schema, "CREATE TABLE ks.t (k int PRIMARY KEY)").Schema;
        var refused = Assert.Throws<CqlException>(() => Apply(schema, statement));
        Assert.Equal((ErrorCode)code, refused.Code);
        Assert.Equal(message, refused.Message);
    }

    private static SchemaChangeResult Apply(SchemaState schema, string statement, string? used = null, long nowMicros = 1) =>
        new SchemaChanger(["dc1", "dc2"], nowMicros).Apply(schema, Parser.Parse(statement).Statement, used);

    private static (string, string?) Said(SchemaChangeResult result) =>
        (result.Change!.Keyspace, result.Change.Table);
}
