using Holdfast.Lab.Protocol;
using Xunit;
using static Holdfast.Lab.Tests.Cql.Planning.SingleReplica;

namespace Holdfast.Lab.Tests.Cql.Planning;

/// <summary>
/// Every type of the lab's language there and back: as a literal, behind a marker, and as the key. The bytes are
/// the specification's (native_protocol_v4.spec, section 6), worked out by hand.
/// </summary>
public sealed class TypeRoundTripTests
{
    [Theory]
    [InlineData("text", "'é''s'", "c3a92773")]
    [InlineData("blob", "0xCAFE00", "cafe00")]
    [InlineData("blob", "0x", "")]
    [InlineData("int", "-1", "ffffffff")]
    [InlineData("int", "2147483647", "7fffffff")]
    [InlineData("bigint", "-9223372036854775808", "8000000000000000")]
    [InlineData("bigint", "42", "000000000000002a")]
    public void A_value_comes_back_as_the_bytes_that_it_is(string type, string literal, string bytes)
    {
        SingleReplica replica = new($"CREATE TABLE ks.v (k int PRIMARY KEY, v {type})", $"CREATE TABLE ks.k (k {type} PRIMARY KEY, v int)");
        var bound = BoundValue.Of(Convert.FromHexString(bytes));
        replica.Run($"INSERT INTO ks.v (k, v) VALUES (1, {literal})");
        replica.Run("INSERT INTO ks.v (k, v) VALUES (2, ?)", bound);
        replica.Run("UPDATE ks.v SET v = ? WHERE k = 3", bound);
        foreach (var key in new[] { 1, 2, 3 })
        {
            Assert.Equal(bytes, Convert.ToHexStringLower(replica.Run("SELECT v FROM ks.v WHERE k = ?", Int(key)).Rows[0][0]!));
        }

        if (bytes.Length == 0)
        {
            return; // no key is empty
        }

        replica.Run($"INSERT INTO ks.k (k, v) VALUES ({literal}, 7)");
        var row = Assert.Single(replica.Run("SELECT k, v FROM ks.k WHERE k = ?", bound).Rows);
        Assert.Equal((bytes, "00000007"), (Convert.ToHexStringLower(row[0]!), Convert.ToHexStringLower(row[1]!)));
        Assert.Equal("7", replica.Show($"SELECT v FROM ks.k WHERE k = {literal}"));
    }
}
