using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>Secrets in files, as systemd passes them.</summary>
public sealed class SecretFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_secret_can_come_from_a_file_and_is_masked()
    {
        var path = _folder.Write("password", "MARKER \n");

        var configuration = Reading.Load($"cassandra: {{authentication: {{username: u, password_file: {path}}}}}");
        var options = Reading.Options("", ("HOLDFAST__TELEMETRY__OTLP_HEADERS_FILE", _folder.Write("headers", "a=b\r\n")));

        Assert.Equal("MARKER ", configuration.Options.Cassandra!.Password);
        Assert.Equal("a=b", options.Telemetry.OtlpHeaders);
        var shown = string.Join('\n', configuration.Show());
        Assert.Contains($"password_file: {path}", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("MARKER", shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MARKER \n", "ends with a space")]
    [InlineData(" MARKER", "begins with a space")]
    [InlineData("MARKER\n# a remark\n", "has several lines")]
    public void White_space_in_a_password_is_named_at_the_start(string content, string oddity)
    {
        var configuration = Reading.Load($"postgres: {{url: 'postgres://db/d', password_file: {_folder.Write("password", content)}}}");

        Assert.Contains(oddity, Assert.Single(configuration.Warnings), StringComparison.Ordinal);
        Assert.DoesNotContain("MARKER", configuration.Warnings[0], StringComparison.Ordinal);
    }

    [Fact]
    public void The_cluster_gets_a_rotated_password_and_keeps_the_last_one_while_the_file_is_gone()
    {
        var path = _folder.Write("password", "first\n");
        var options = Reading.Options($"cassandra: {{authentication: {{username: u, password_file: {path}}}}}");
        var read = EngineChoice.CassandraSettingsOf(options).Cluster().PasswordProvider!;

        _folder.Write("password", "second\n");
        Assert.Equal("second", read());
        File.Delete(path);
        Assert.Equal("second", read());
    }

    [Fact]
    public void A_password_that_overrides_a_file_is_not_replaced_by_it() => Assert.Null(
        Reading.Options($"postgres: {{url: 'postgres://db/d', password_file: {_folder.Write("password", "a")}}}", ("HOLDFAST__POSTGRES__PASSWORD", "b"))
            .ReaderOf("postgres.password"));

    [Fact]
    public void A_variable_that_overrides_a_file_gets_a_warning()
    {
        var configuration = Reading.Load($"redis.password_file: {_folder.Write("password", "a")}", ("HOLDFAST__REDIS__PASSWORD", "b"));

        Assert.EndsWith(
            "redis.password_file: has no effect, because HOLDFAST__REDIS__PASSWORD is set: keep one of them",
            Assert.Single(configuration.Warnings),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HOLDFAST__ACCESS__FILE")]
    [InlineData("HOLDFAST__TLS__CLIENT_CA")]
    public void An_empty_variable_does_not_turn_access_control_off(string variable) => Assert.StartsWith(
        variable, Assert.Single(Reading.Problems("access: {file: a}\ntls: {cert: c, key: k, client_ca: ca}", (variable, ""))), StringComparison.Ordinal);

    [Fact]
    public void A_file_that_cannot_be_read_is_an_error_of_its_setting()
    {
        var problems = Reading.Problems($"telemetry:\n  otlp_headers_file: {_folder.Combine("absent")}");

        Assert.StartsWith("f.yaml:2: telemetry.otlp_headers_file: the file cannot be read: ", Assert.Single(problems), StringComparison.Ordinal);
    }
}
