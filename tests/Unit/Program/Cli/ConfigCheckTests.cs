using Holdfast.Tests.Configuration;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class ConfigCheckTests : IDisposable
{
    private const string Credential = "/run/credentials/holdfast-test.service/secret";
    private const string Password = $"cassandra.authentication: {{username: u, password_file: {Credential}}}";

    private readonly TemporaryFolder _folder = new();

    public ConfigCheckTests()
    {
        TestCertificate.Write(_folder.Combine("cert"), _folder.Combine("key"));
        TestCertificate.Write(_folder.Combine("other-cert"), _folder.Combine("other-key"));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("tls: {cert: absent, key: key}", "f.yaml:1: tls.cert: the file cannot be read")]
    [InlineData("tls: {cert: cert, key: other-key}", "f.yaml:1: tls.cert, tls.key: ")]
    [InlineData("tls: {cert: cert, key: key, client_ca: key}", "it has no certificate")]
    [InlineData("cassandra.tls: {ca: key}", "f.yaml:1: cassandra.tls.ca: key has no certificate")]
    [InlineData("cassandra.tls: {ca: cert, cert: cert, key: absent}", "f.yaml:1: cassandra.tls.key: the file cannot be read")]
    [InlineData($"tls: {{cert: absent, key: {Credential}}}", "f.yaml:1: tls.cert: the file cannot be read")]
    [InlineData("storage.embedded.path: key", "this is a file")]
    [InlineData("listing.key_file: absent", "f.yaml:1: listing.key_file: the file cannot be read")]
    [InlineData("listing.key_file: /dev/null", "must have from 32 bytes")]
    [InlineData("{listing.key_file: key, storage.embedded.path: .}", "lies in the data folder")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_file_that_the_server_could_not_use_is_an_error(string yaml, string expected)
    {
        var (exitCode, output, error) = await CheckAsync(yaml);

        Assert.Equal((78, ""), (exitCode, output));
        Assert.Contains(expected, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Good_files_are_ok() =>
        Assert.Equal(
            (0, "f.yaml: ok\n", ""),
            await CheckAsync("tls: {cert: cert, key: key, client_ca: cert}\ncassandra.tls: {ca: cert, cert: cert, key: key}")
        );

    [Fact]
    public async Task A_credential_of_systemd_is_reported_as_not_checked()
    {
        var (exitCode, output, error) = await CheckAsync(
            $"{Password}\ntls: {{cert: cert, key: {Credential}}}\naccess.file: {Credential}"
        );

        Assert.Equal((0, "f.yaml: ok, apart from what was not checked\n"), (exitCode, output));
        Assert.Contains("not checked: f.yaml:1: cassandra.authentication.password_file", error, StringComparison.Ordinal);
        Assert.Contains("not checked: f.yaml:2: tls.key", error, StringComparison.Ordinal);
        Assert.Contains("not checked: f.yaml:3: access.file", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_credential_is_an_error_inside_the_unit_and_for_the_server()
    {
        var (exitCode, _, _) = await CheckAsync(Password, ("CREDENTIALS_DIRECTORY", Path.GetDirectoryName(Credential)!));

        Assert.Equal(78, exitCode);
        Assert.Contains(Reading.Problems(Password), problem => problem.Contains("cannot be read", StringComparison.Ordinal));
    }

    private Task<(int ExitCode, string Output, string Error)> CheckAsync(string yaml, params (string, string)[] environment)
    {
        _folder.Write("f.yaml", yaml);
        return HoldfastProcess.RunAsync(_folder.Path, ["config", "check", "f.yaml"], environment);
    }
}
