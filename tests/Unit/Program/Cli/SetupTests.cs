using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Frameworks;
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
            [
                "a.pem",
                "b.example.pem",
                "c-1.pem",
                "cert.pem",
                "holdfast-proxy.pem",
                "instance-cert.pem",
                "instance-key.pem",
                "key.pem",
            ],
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
    [InlineData("a b first")]
    public void Unusable_names_are_refused(string hosts) => Assert.NotNull(new SiteHosts(hosts.Split(' '), []).FindMistake());

    [Fact]
    public void A_second_run_adds_web_servers_and_refuses_other_machines()
    {
        Write();
        var now = TimeProvider.System.GetUtcNow();

        SiteFiles.Write(new(["c-1", "a", "b.example"], ["web3"]), new(_folder.Path), now);

        Assert.Contains(
            "[web1:8091,web3:8091]",
            File.ReadAllText(_folder.Combine("prometheus/prometheus.yml")),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "b.example:9100",
            File.ReadAllText(_folder.Combine("prometheus/prometheus.yml")),
            StringComparison.Ordinal
        );
        Assert.Throws<IOException>(() => SiteFiles.Write(new(["a", "b", "c-1"], []), new(_folder.Path), now));
    }

    [Theory]
    [InlineData("redis.allow_flush: false\nsessions.renewal_slack: 1m")]
    [InlineData("---\nredis.allow_flush: false\nsessions.renewal_slack: 1m\n...\n")]
    [InlineData("\ufeff---\r\nredis:\r\n  allow_flush: false\r\nsessions:\r\n  renewal_slack: 1m # less\r\n")]
    public void Own_settings_override_the_shipped_ones_and_outlast_a_renewal(string settings)
    {
        _folder.Write("settings.yaml", settings);
        Write();
        Write(months: 49);

        var loaded = ConfigurationLoader.Load(_folder.Combine("c-1/holdfast.yaml"), [], needsSecrets: false, false);
        Assert.Empty(loaded.Errors);
        Assert.Equal(TimeSpan.FromMinutes(1), loaded.Options.Storage.Postgres.RenewalSlack);
        Assert.True(loaded.SourceOf("redis.allow_flush").IsExplicit);
        Assert.Equal(6380, loaded.Options.Redis.ListenPort);
    }

    [Fact]
    public void The_shipped_settings_let_no_session_expire_late()
    {
        Write();

        var loaded = ConfigurationLoader.Load(_folder.Combine("a/holdfast.yaml"), [], needsSecrets: false, false);
        Assert.Equal(TimeSpan.Zero, loaded.Options.Storage.Postgres.RenewalSlack);
    }

    [Fact]
    public void A_wrong_setting_is_named_with_its_line_and_reaches_no_machine()
    {
        var before = Write()[_folder.Combine("a/holdfast.yaml")];
        _folder.Write("settings.yaml", "\n\nredis.allow_flsh: false");

        Assert.StartsWith(
            "settings.yaml:3: redis.allow_flsh",
            Assert.Throws<IOException>(() => Write()).Message,
            StringComparison.Ordinal
        );
        Assert.Equal(before, File.ReadAllText(_folder.Combine("a/holdfast.yaml")));
    }

    [Theory]
    [InlineData("redis.listen_port: 6390", "redis.listen_port")]
    [InlineData("redis:\n  listen_address: 127.0.0.1", "redis.listen_address")]
    [InlineData("postgres.patroni_port: 0", "postgres.patroni_port")]
    public void A_setting_on_which_the_other_files_rely_is_refused(string settings, string path)
    {
        _folder.Write("settings.yaml", settings);

        Assert.StartsWith(
            $"settings.yaml: {path}: ",
            Assert.Throws<IOException>(() => Write()).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("old")]
    [InlineData("\ufeffold\r\n\r\n")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_password_can_be_appended_to_a_file_from_any_editor(string saved)
    {
        Write();
        _folder.Write("secrets/redis-password", saved);
        Write();

        File.AppendAllText(_folder.Combine("secrets/redis-password"), "new\n");

        Assert.Equal("old\nnew\n", Write()[_folder.Combine("a/redis-password")]);
    }

    [Fact]
    public void The_authority_of_an_old_store_reaches_the_machines_until_it_is_removed()
    {
        var (settings, copy) = (_folder.Combine("a/holdfast.yaml"), _folder.Combine("a/move-ca.pem"));
        var authority = Write()[_folder.Combine("web/ca.pem")];
        _folder.Write("secrets/move-ca.pem", authority);
        _folder.Write("settings.yaml", "move.from: rediss://old:6380");

        var during = Write();
        File.Delete(_folder.Combine("secrets/move-ca.pem"));

        Assert.Equal(authority, during[copy]);
        Assert.Contains("\nmove.tls.ca: /etc/holdfast/move-ca.pem\n", during[settings], StringComparison.Ordinal);
        Assert.DoesNotContain("move.tls.ca", Write()[settings], StringComparison.Ordinal);
    }

    [Fact]
    public void The_script_knows_each_earlier_password_of_its_folder_and_no_later_one()
    {
        var (password, written) = (_folder.Combine("a/redis-password"), _folder.Combine("a/written"));
        var first = Write();
        File.AppendAllText(_folder.Combine("secrets/redis-password"), "another one\n");

        var second = Write();

        Assert.EndsWith("\nanother one\n", second[password], StringComparison.Ordinal);
        Assert.Contains(SumOf(first[password]), second[written], StringComparison.Ordinal);
        Assert.DoesNotContain(SumOf(second[password]), first[written], StringComparison.Ordinal);

        static string SumOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    [Theory]
    [InlineData(12, "\netcd:\n", "synchronous_mode: true")]
    [InlineData(13, "\netcd3:\n", "synchronous_mode: quorum")]
    public void A_site_keeps_the_release_of_Debian_with_which_it_began(int debian, string api, string mode)
    {
        var now = TimeProvider.System.GetUtcNow();
        SiteHosts hosts = new(["a", "b.example", "c-1"], []);
        SiteFiles.Write(hosts with { Debian = debian }, new(_folder.Path), now);

        var patroni = Write()[_folder.Combine("a/patroni.yml")];

        Assert.Contains(api, patroni, StringComparison.Ordinal);
        Assert.Contains($"\n    {mode}\n", patroni, StringComparison.Ordinal);
        Assert.Throws<IOException>(() => SiteFiles.Write(hosts with { Debian = 25 - debian }, new(_folder.Path), now));
    }

    [Fact]
    public void The_key_of_an_instance_cannot_log_in_to_Patroni_or_etcd()
    {
        Write();

        Assert.Equal((true, false), (IsForClients("a/cert.pem"), IsForClients("a/instance-cert.pem")));

        bool IsForClients(string file)
        {
            using var certificate = X509CertificateLoader.LoadCertificateFromFile(_folder.Combine(file));
            return certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages["1.3.6.1.5.5.7.3.2"]
                is not null;
        }
    }

    [Fact]
    public void The_frameworks_go_into_the_file_of_the_operator_and_stay_there()
    {
        WriteWith("django,express,prefix=shop:");
        var first = Write();
        WriteWith("django,express,prefix=shop:");

        var instance = ConfigurationLoader.Load(_folder.Combine("a/holdfast.yaml"), [], needsSecrets: false, false);
        Assert.Equal(["django", "express,prefix=shop:"], instance.Options.SessionKeys.Frameworks.Select(named => $"{named}"));
        Assert.Contains("Change that line", Assert.Throws<IOException>(() => WriteWith("php")).Message, StringComparison.Ordinal);
        Assert.Equal(first, Write());

        void WriteWith(string frameworks)
        {
            Assert.Null(NamedFramework.Parse(frameworks.Split(','), out var named));
            SiteFiles.Write(new(["a", "b.example", "c-1"], ["web1"]), new(_folder.Path), TimeProvider.System.GetUtcNow(), named);
        }
    }

    [Fact]
    public void The_alerts_link_to_the_addresses_of_the_operator_after_each_run()
    {
        Write();
        File.WriteAllText(
            _folder.Combine(AlertLinks.FileName),
            "\uFEFF# ours\r\nmanual\thttps://wiki.test/holdfast/\r\n\r\ngrafana http://monitor:3000\r\n"
        );
        Write();

        var rules = string.Concat(Write().Where(file => file.Key.Contains("/rules/", StringComparison.Ordinal)));

        Assert.Contains("runbook_url: https://wiki.test/holdfast/fix/", rules, StringComparison.Ordinal);
        Assert.Contains("dashboard: http://monitor:3000/d/", rules, StringComparison.Ordinal);
        Assert.DoesNotContain(".example", rules, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("manual wiki.test")]
    [InlineData("manual: https://wiki.test")]
    [InlineData("grafana https://grafana.test/{{")]
    [InlineData("grafana https://grafana.test/?orgId=1")]
    public void A_wrong_link_is_refused_with_its_line(string line) =>
        Assert.Contains(
            "links.txt, line 2",
            Assert.Throws<IOException>(() => AlertLinks.Parse($"# ours\n{line}")).Message,
            StringComparison.Ordinal
        );

    public void Dispose() => _folder.Dispose();

    private Dictionary<string, string> Write(int months = 0)
    {
        SiteHosts hosts = new(["a", "b.example", "c-1"], ["web1"]);
        Assert.Null(hosts.FindMistake());
        SiteFiles.Write(hosts, new(_folder.Path), TimeProvider.System.GetUtcNow().AddMonths(months));
        return Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.ReadAllText);
    }
}
