using Holdfast.Configuration;
using Holdfast.Setup;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>A site that <c>holdfast setup</c> of 0.6.0 has set up keeps its configuration and its secrets.</summary>
public sealed class ReleasedSetupTests : IDisposable
{
    private const string Files = "setup-of-0.6.0";

    private static readonly DateTimeOffset s_written = DateTimeOffset.FromUnixTimeSeconds(1_799_099_255);
    private static readonly string[] s_stores = ["store1", "store2", "store3"];

    private readonly TemporaryFolder _folder = new();

    public ReleasedSetupTests() => StoreFiles.Copy(Files, Setup);

    private string Setup => _folder.Combine("holdfast-setup");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("store1/holdfast.yaml")]
    [InlineData("web/proxy.yaml")]
    public void Its_configuration_loads_without_a_warning(string file)
    {
        var loaded = ConfigurationLoader.Load(Path.Combine(Setup, file), [], needsSecrets: false, false);

        Assert.Empty(loaded.Errors.Concat(loaded.Warnings));
    }

    /// <remarks>The program has the real clock, so it may renew the certificates of the machines.</remarks>
    [Fact]
    public async Task A_run_beside_it_keeps_the_passwords_the_authority_and_the_web_servers()
    {
        var (exitCode, output, error) = await Testing.HoldfastProcess.RunAsync(_folder.Path, ["setup", .. s_stores]);

        Assert.True(exitCode == 0, error);
        Assert.Contains("the same secrets", output, StringComparison.Ordinal);
        AssertUnchanged("*-password", "listing-key", "authority.pem", "ca.pem", "stores", "web-servers");
        Assert.Contains("web2:8091", Read("prometheus/prometheus.yml"), StringComparison.Ordinal);
        Assert.Contains(Read("secrets/replication-password"), Read("store3/patroni.yml"), StringComparison.Ordinal);
        Assert.Contains("\netcd:\n", Read("store3/patroni.yml"), StringComparison.Ordinal); // its data is in the API v2
    }

    [Fact]
    public void Its_certificates_stay_until_their_last_year_and_are_then_renewed_by_the_same_authority()
    {
        SiteFiles.Write(new(s_stores, []), new(Setup), s_written.AddMonths(47));
        AssertUnchanged("*.pem");
        var first = Read("store1/cert.pem");

        SiteFiles.Write(new(s_stores, []), new(Setup), s_written.AddMonths(49));

        AssertUnchanged("authority.pem", "ca.pem");
        Assert.NotEqual(first, Read("store1/cert.pem"));
    }

    private string Read(string file) => File.ReadAllText(Path.Combine(Setup, file)).Trim();

    private void AssertUnchanged(params string[] patterns)
    {
        var released = StoreFiles.PathOf(Files);
        foreach (var pattern in patterns)
        {
            var files = Directory.GetFiles(released, pattern, SearchOption.AllDirectories);
            Assert.NotEmpty(files);
            Assert.All(files, file => Assert.Equal(File.ReadAllText(file).Trim(), Read(Path.GetRelativePath(released, file))));
        }
    }
}
