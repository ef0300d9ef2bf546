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
