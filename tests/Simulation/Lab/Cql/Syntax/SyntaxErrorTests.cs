using Holdfast.Lab.Cql;
using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Protocol;
using Xunit;

namespace Holdfast.Lab.Tests.Cql.Syntax;

public sealed class SyntaxErrorTests
{
    [Theory]
    [InlineData("FOO", "The first word begins no statement")]
    [InlineData("", "The statement ends too early")]
    [InlineData("INSERT INTO t (a) VALUES (1", "The statement ends too early")]
    [InlineData("SELECT * FORM t", "'form' at 9 is wrong, or not part of the lab")]
    [InlineData("SELECT * FROM table", "'table' at 14 is wrong, or not part of the lab")]
    [InlineData("SELECT * FROM t WHERE k = 'x", "''' at 26 is wrong, or not part of the lab")]
    [InlineData("SELECT count(*) FROM t", "'(' at 12 is wrong, or not part of the lab")]
    [InlineData("SELECT * FROM t WHERE k IN (1)", "'in' at 24 is wrong, or not part of the lab")]
    [InlineData("SELECT * FROM t ORDER BY k", "'order' at 16 is wrong, or not part of the lab")]
    [InlineData("INSERT INTO t (k) VALUES (1) IF NOT EXISTS", "'if' at 29 is wrong, or not part of the lab")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH comment = 'x'", "'with' at 35 is wrong, or not part of the lab")]
    public void What_the_lab_cannot_read_is_refused(string query, string message)
    {
        CqlException refused = Assert.Throws<CqlException>(() => Parser.Parse(query));
        Assert.Equal(ErrorCode.Syntax, refused.Code);
        Assert.Equal(message, refused.Message);
    }

    [Theory]
    [InlineData("CREATE TABLE t (a ", "list<", ">")]
    public void Deep_nesting_is_refused_before_it_can_exhaust_the_stack(string before, string open, string close)
    {
        string query = before + string.Concat(Enumerable.Repeat(open, 100_000)) + string.Concat(Enumerable.Repeat(close, 100_000));
        Assert.Equal(ErrorCode.Syntax, Assert.Throws<CqlException>(() => Parser.Parse(query)).Code);
    }
}
