using System.Text;
using Holdfast.Cli;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>Values as people write them for other programs.</summary>
public sealed class OrdinaryValueTests
{
    [Theory]
    [InlineData("default_ttl", "30d", "2592000")]
    [InlineData("default_ttl", "1m30s", "90")]
    [InlineData("limits.max_ttl", "1d 1h", "90000")]
    [InlineData("cassandra.query_timeout_ms", "1m30s", "90000")]
    [InlineData("cassandra.connect_timeout_ms", "250", "250")]
    [InlineData("admin.only", "True", "true")]
    [InlineData("admin.only", "yes", "true")]
    [InlineData("cassandra.protection", "'NO'", "false")]
    [InlineData("log_level", "WARN", "warning")]
    [InlineData("listen_port", "\"8081\"", "8081")]
    [InlineData("shutdown.drain", "'1s'", "1s")]
    [InlineData("cassandra.hosts", "a, b", "[a, b]")]
    [InlineData("cassandra.hosts", "a", "[a]")]
    public void Each_is_read(string path, string written, string shown) =>
        Assert.Equal(shown, Settings.ByPath[path].Show(Reading.Options($"{path}: {written}")));

    [Theory]
    [InlineData("default_ttl: 1M", "minutes or months")]
    [InlineData("default_ttl: 1y", "write days")]
    [InlineData("default_ttl: 86,400", "a fraction or thousands")]
    [InlineData("default_ttl: 500ms", "whole seconds")]
    [InlineData("limits.max_value_bytes: 512k", "KB or KiB")]
    public void An_ambiguous_one_is_refused_with_the_cause(string yaml, string cause) =>
        Assert.Contains(cause, Assert.Single(Reading.Problems(yaml)), StringComparison.Ordinal);

    [Fact]
    public void Own_keys_win_over_merged_ones_and_the_first_merged_section_over_the_second()
    {
        var configuration = Reading.Load(
            """
            x-first: &first {listen_port: 1, listen_address: 127.0.0.2}
            x-second: &second {listen_address: 127.0.0.3, only: true}
            shutdown: {drain: &time 7s, timeout: *time}
            admin:
              listen_port: 2
              <<: [*first, *second]
            """
        );

        var (admin, shutdown) = (configuration.Options.Admin, configuration.Options.Shutdown);
        Assert.Equal((2, "127.0.0.2", true), (admin.ListenPort, admin.ListenAddress, admin.Only));
        Assert.Equal(TimeSpan.FromSeconds(7), shutdown.Timeout);
        Assert.Empty(configuration.Warnings);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_file_may_be_in_UTF16_with_a_byte_order_mark(string name)
    {
        var bytes = Encoding.GetEncoding(name).GetBytes("\uFEFFservice_name: bücher\r\n");

        Assert.Equal("bücher", Reading.Load(bytes).Options.Service.ServiceName);
    }

    [Theory]
    [InlineData("6379", "localhost")]
    [InlineData("127.0.0.2:6379", "127.0.0.2")]
    [InlineData("[::1]:6379", "::1")]
    [InlineData("::1:6379", null)]
    [InlineData(":6379", null)]
    public void The_option_for_Redis_may_have_an_address(string text, string? address)
    {
        var configuration = ConfigurationLoader.Load(
            "f.yaml",
            () => Stream.Null,
            new Dictionary<string, string>(),
            SettingOption.SplitAddress(("--redis", "redis.listen_port", text))
        );

        var redis = configuration.Options.Redis;
        Assert.Equal(address, configuration.Errors.Count == 0 ? redis.ListenAddress : null);
        Assert.Equal(address is null ? null : 6379, redis.ListenPort);
    }

    [Fact]
    public void The_option_for_Redis_may_be_the_path_of_a_socket()
    {
        var configuration = ConfigurationLoader.Load(
            "f.yaml",
            () => Stream.Null,
            new Dictionary<string, string>(),
            SettingOption.SplitAddress(("--redis", "redis.listen_port", "/run/holdfast/redis.sock"))
        );

        Assert.Empty(configuration.Errors);
        Assert.Equal(
            ("/run/holdfast/redis.sock", null),
            (configuration.Options.Redis.Socket, configuration.Options.Redis.ListenPort)
        );
    }
}
