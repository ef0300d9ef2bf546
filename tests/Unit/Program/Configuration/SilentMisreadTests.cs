using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>A valid configuration does what it seems to say, or gets a warning.</summary>
public sealed class SilentMisreadTests : IDisposable
{
    private static readonly string s_shipped = File.ReadAllText(RepositoryRoot.Combine("ops", "holdfast.yaml"));

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_cluster_that_is_added_to_the_shipped_file_is_used() =>
        Assert.Equal(StorageEngine.Cassandra, Reading.Options(s_shipped + "cassandra:\n  hosts: [a]\n").Storage.Engine);

    [Fact]
    public void The_shipped_file_finds_the_data_of_an_installation_and_has_no_warning()
    {
        var configuration = Reading.Load(s_shipped);

        Assert.Equal(StorageEngine.Embedded, configuration.Options.Storage.Engine);
        Assert.Equal("/var/lib/holdfast/data", configuration.Options.Storage.Embedded.Path);
        Assert.Empty(configuration.Warnings);
    }

    [Theory]
    [InlineData(
        "storage: {engine: embedded}\ncassandra:\n  hosts: [a]",
        "f.yaml:2: cassandra: has no effect, because storage.engine"
    )]
    [InlineData("cassandra:\nstorage.embedded.path: a", "f.yaml:2: storage.embedded: has no effect")]
    [InlineData("health: {mode: observe}", "f.yaml:1: health: has no effect")]
    [InlineData("redis: {listen_address: 0.0.0.0}", "f.yaml:1: redis: has no effect")]
    [InlineData("telemetry: {trace_sample_ratio: 1}", "f.yaml:1: telemetry: has no effect")]
    [InlineData("tls:", "f.yaml:1: tls: has no effect")]
    [InlineData("access:\n  file:", "f.yaml:2: access.file: has no value")]
    [InlineData("access:", "f.yaml:1: access.file: has no value")]
    [InlineData("tls: {cert: a, key: b, client_ca: ~}", "f.yaml:1: tls.client_ca: has no value")]
    [InlineData("admin.only: true\nadmin:\n  only: false", "f.yaml:3: admin.only: replaces admin.only of line 1")]
    [InlineData("defaults: &d {listen_port: 1}\n<<: *d", "f.yaml:1: defaults: is no setting")]
    [InlineData("storage.embedded.path: $HOME/data", "f.yaml:1: storage.embedded.path: only '~/' is replaced")]
    public void Each_gets_one_warning(string yaml, string start) =>
        Assert.StartsWith(start, Assert.Single(Reading.Load(yaml).Warnings), StringComparison.Ordinal);

    [Fact]
    public void Of_a_setting_with_dots_and_a_nested_one_the_later_counts() =>
        Assert.True(Reading.Options("admin: {only: false}\nadmin.only: true").Admin.Only);

    [Fact]
    public void A_variable_may_complete_or_override_the_file_without_a_warning() =>
        Assert.Empty(
            Reading
                .Load("access:\n  file:\nlisten_port: 1", ("HOLDFAST__ACCESS__FILE", "a"), ("HOLDFAST__LISTEN_PORT", "2"))
                .Warnings
        );

    [Fact]
    public void A_tilde_is_the_home_folder_in_paths_alone()
    {
        _folder.Write("password", "secret");

        var options = Reading.Options(
            "service_name: ~/a\nstorage.embedded.path: ~/data\n"
                + "cassandra.authentication: {username: u, password_file: ~/password}",
            ("HOME", _folder.Path),
            ("HOLDFAST__ACCESS__FILE", "~/access")
        );

        Assert.Equal((_folder.Combine("data"), _folder.Combine("access")), (options.Storage.Embedded.Path, options.AccessFile));
        Assert.Equal(("~/a", "secret"), (options.Service.ServiceName, options.Cassandra!.Password));
    }

    [Fact]
    public void A_tilde_without_a_home_folder_is_an_error() =>
        Assert.Contains(
            "no home folder",
            Assert.Single(Reading.Problems("storage.embedded.path: ~/data", ("HOME", ""))),
            StringComparison.Ordinal
        );

    [Fact]
    public void A_variable_loses_its_carriage_return()
    {
        var options = Reading.Options(
            "",
            ("HOLDFAST__STORAGE__EMBEDDED__PATH", "data\r"),
            ("HOLDFAST__LISTEN_PORT", "1\r"),
            ("HOLDFAST__SERVICE_NAME", "a\r")
        );

        Assert.Equal(("data", 1, "a"), (options.Storage.Embedded.Path, options.Service.ListenPort, options.Service.ServiceName));
    }

    [Fact]
    public void A_folder_that_was_created_with_the_carriage_return_stays_in_use()
    {
        var literal = Directory.CreateDirectory(_folder.Combine("data\r")).FullName;

        var configuration = Reading.Load("", ("HOLDFAST__STORAGE__EMBEDDED__PATH", literal));

        Assert.Equal(literal, configuration.Options.Storage.Embedded.Path);
        Assert.Contains("stays in use", Assert.Single(configuration.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_that_was_created_below_a_literal_tilde_stays_in_use()
    {
        Directory.CreateDirectory(_folder.Combine("~/data"));
        _folder.Write("f.yaml", "storage.embedded.path: ~/data");

        var (_, output, error) = await HoldfastProcess.RunAsync(_folder.Path, ["config", "show", "f.yaml"]);

        Assert.Contains("path: \"~/data\"", output, StringComparison.Ordinal);
        Assert.Contains("stays in use", error, StringComparison.Ordinal);
    }
}
