using Holdfast.Configuration;
using Holdfast.Setup;
using Xunit;

namespace Holdfast.Tests.Cli;

public sealed class SetupTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public void The_files_are_private_and_valid()
    {
        Assert.All(Write().Keys, file =>
            Assert.True(
                OperatingSystem.IsWindows()
                    || File.GetUnixFileMode(_folder.Combine(file)) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)
            )
        );
        var instance = ConfigurationLoader.Load(_folder.Combine("a/holdfast.yaml"), [], needsSecrets: false, false);
        var proxy = ConfigurationLoader.Load(_folder.Combine("web/proxy.yaml"), [], needsSecrets: false, false);

        Assert.Empty(instance.Errors.Concat(instance.Warnings).Concat(proxy.Errors).Concat(proxy.Warnings));
        Assert.Equal(["a:6380", "b.example:6380", "c-1:6380"], proxy.Options.Proxy.To);
    }

    [Fact]
    public void A_second_run_changes_only_the_certificates_that_expire_within_a_year()
    {
        var first = Write();

        Assert.Equal(first, Write(months: 47));
        var changed = Write(months: 49).Except(first).Select(file => Path.GetFileName(file.Key));
        Assert.Equal(
            ["a.pem", "b.example.pem", "c-1.pem", "cert.pem", "holdfast-proxy.pem", "key.pem"],
            changed.Distinct().Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData("secrets/listing-key")]
    [InlineData("secrets/authority.pem")]
    public void A_lost_secret_is_not_replaced(string secret)
    {
        Write();
        File.Delete(_folder.Combine(secret));

        Assert.StartsWith($"{secret} is missing", Assert.Throws<IOException>(() => Write()).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a b")]
    [InlineData("a b b")]
    [InlineData("a b ../c")]
    [InlineData("a b c';id")]
    [InlineData("a b c\n")]
    [InlineData("a b 10.0.0.1")]
    [InlineData("a b secrets")]
    public void Unusable_names_are_refused(string hosts) => Assert.NotNull(new SiteHosts(hosts.Split(' '), []).FindMistake());

    [Fact]
    public void A_second_run_keeps_the_web_servers_and_refuses_other_machines()
    {
        Write();
        var now = TimeProvider.System.GetUtcNow();

        SiteFiles.Write(new(["c-1", "a", "b.example"], []), new(_folder.Path), now);

        Assert.Contains("web1:8091", File.ReadAllText(_folder.Combine("prometheus/prometheus.yml")), StringComparison.Ordinal);
        Assert.Contains(
            "b.example:9100",
            File.ReadAllText(_folder.Combine("prometheus/prometheus.yml")),
            StringComparison.Ordinal
        );
        Assert.Throws<IOException>(() => SiteFiles.Write(new(["a", "b", "c-1"], []), new(_folder.Path), now));
    }

    public void Dispose() => _folder.Dispose();

    private Dictionary<string, string> Write(int months = 0)
    {
        SiteHosts hosts = new(["a", "b.example", "c-1"], ["web1"]);
        Assert.Null(hosts.FindMistake());
        SiteFiles.Write(hosts, new(_folder.Path), TimeProvider.System.GetUtcNow().AddMonths(months));
        return Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.ReadAllText);
    }
}
