using Holdfast.Engines.Postgres.Connecting;
using Npgsql;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class DestinationTests
{
    [Theory]
    [InlineData("postgres://holdfast@db1,db2/sessions", "holdfast@db1:5432,db2:5432/sessions")]
    [InlineData("postgresql://u:secret@db1:6432,[::1]:7,[::2]/d", "u@db1:6432,[::1]:7,[::2]:5432/d")]
    [InlineData("postgres:///d?host=a,b&port=1,2&user=u", "u@a:1,b:2/d")]
    [InlineData("postgres://u@a,b:2/d?port=9", "u@a:9,b:2/d")]
    [InlineData("postgres://u@%2Frun%2Fpostgresql/d", "u@/run/postgresql:5432/d")]
    [InlineData("postgres://u%40x@/my%20db?target_session_attrs=read-write", "u@x@localhost:5432/my db")]
    [InlineData("Host=db1,db2:7;Port=6;Username=u;Database=d;Password=secret", "u@db1:6,db2:7/d")]
    [InlineData("Host=db;Username=u;Database='a;b'", "u@db:5432/a;b")]
    public void Both_forms_name_their_hosts_and_never_show_the_password(string text, string shown) =>
        Assert.Equal(shown, Destination.Parse(text).ToString());

    [Theory]
    [InlineData("", SslMode.Prefer)]
    [InlineData("sslmode=disable", SslMode.Disable)]
    [InlineData("sslmode=require", SslMode.Require)]
    [InlineData("sslmode=require&sslrootcert=ca.pem", SslMode.VerifyCA)]
    [InlineData("sslmode=verify-full", SslMode.VerifyFull)]
    [InlineData("sslrootcert=system", SslMode.VerifyFull)]
    public void Sslmode_means_what_it_means_to_libpq(string parameters, SslMode mode) =>
        Assert.Equal(mode, SettingsOf($"postgres://db/d?{parameters}").SslMode);

    [Theory]
    [InlineData("postgres://db/d?sslrootcert=ca.pem", SslMode.VerifyFull)]
    [InlineData("postgres://db/d?sslrootcert=ca.pem&sslmode=prefer", SslMode.VerifyFull)]
    [InlineData("postgres://db/d?sslrootcert=ca.pem&sslmode=allow", SslMode.VerifyFull)]
    [InlineData("postgres://db/d?sslrootcert=ca.pem&sslmode=verify-ca", SslMode.VerifyCA)]
    [InlineData("postgres://db/d?sslrootcert=ca.pem&sslmode=disable", SslMode.Disable)]
    [InlineData("postgres:///d?host=/run/postgresql&sslrootcert=ca.pem", SslMode.Prefer)]
    [InlineData("Host=db;Root Certificate=ca.pem", SslMode.VerifyFull)]
    [InlineData("Host=db;Root Certificate=ca.pem;SSL Mode=Require", SslMode.VerifyCA)]
    public void A_named_authority_is_checked_wherever_there_is_TLS(string text, SslMode mode) =>
        Assert.Equal(mode, SettingsOf(text).SslMode);

    [Fact]
    public void A_password_is_decoded_and_the_setting_replaces_it()
    {
        Assert.Equal("a;b=c@/+", SettingsOf("postgres://u:a;b=c%40%2F+@db/d").Password);
        Assert.Equal("other", SettingsOf("postgres://u:first@db/d", "other").Password);
    }

    [Theory]
    [InlineData("postgres://u:sec/ret@db/d", "%2F")]
    [InlineData("postgres://u:secret?x@db/d", "no '='")]
    [InlineData("postgres://u:secret@db:0/d", "port")]
    [InlineData("postgres://db/d?secret=1", "parameter other than")]
    [InlineData("postgres://db/d?sslmode=secret", "sslmode")]
    [InlineData("postgres://a,b,c/d?port=1,2", "one for each host")]
    [InlineData("postgres://db/d?target_session_attrs=standby", "only the primary")]
    [InlineData("mysql://u:secret@db/d", "neither a URL")]
    [InlineData("Username=u;Password=secret", "no Host")]
    public void A_mistake_is_named_without_quoting_the_text(string text, string hint)
    {
        string message = Assert.Throws<FormatException>(() => Destination.Parse(text)).Message;

        Assert.Contains(hint, message, StringComparison.Ordinal);
        Assert.DoesNotContain("sec", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("postgres://db/d", "PGSSLMODE=verify-full", SslMode.VerifyFull)]
    [InlineData("Host=db", "PGSSLMODE=verify-full", SslMode.VerifyFull)]
    [InlineData("postgres://db/d?sslmode=disable", "PGSSLMODE=verify-full", SslMode.Disable)]
    [InlineData("Host=db;SslMode=Disable", "PGSSLMODE=verify-full", SslMode.Disable)]
    [InlineData("postgres://db/d?sslmode=require", "PGSSLROOTCERT=ca.pem", SslMode.VerifyCA)]
    [InlineData("postgres://db/d", "PGSSLMODE=", SslMode.Prefer)]
    public void A_variable_of_libpq_gives_what_the_text_leaves_out(string text, string variable, SslMode mode)
    {
        Destination destination = ParseWith(text, variable);

        Assert.Equal(mode, destination.SettingsFor(destination.Hosts[0], null).SslMode);
    }

    [Fact]
    public void Variables_can_name_the_whole_destination() =>
        Assert.Equal("u@a:7,b:7/d", ParseWith("postgres://", "PGHOST=a,b", "PGPORT=7", "PGUSER=u", "PGDATABASE=d").ToString());

    [Theory]
    [InlineData("PGSERVICE=secret")]
    [InlineData("PGSSLCRL=secret")]
    [InlineData("PGSSLMODE=secret")]
    [InlineData("PGSSLROOTCERT=system")]
    public void A_variable_that_cannot_be_honoured_is_refused_by_name(string variable)
    {
        string message = Assert.Throws<FormatException>(() => ParseWith("postgres://db/d", variable)).Message;

        Assert.Contains(variable.Split('=')[0], message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    private static Destination ParseWith(string text, params string[] variables) =>
        Destination.Parse(
            text,
            variables.Select(one => one.Split('=')).ToDictionary(one => one[0], one => one[1]).GetValueOrDefault
        );

    private static NpgsqlConnectionStringBuilder SettingsOf(string url, string? password = null)
    {
        Destination destination = Destination.Parse(url);
        return destination.SettingsFor(destination.Hosts[0], password);
    }
}
