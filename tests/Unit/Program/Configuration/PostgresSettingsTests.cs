using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class PostgresSettingsTests
{
    private const string Url = "postgres://u:secret@db1,db2/sessions";

    [Fact]
    public void A_url_chooses_the_engine_and_is_never_shown()
    {
        var configuration = Reading.Load($"postgres: {{url: '{Url}', password: secret}}");

        Assert.Equal(StorageEngine.Postgres, configuration.Options.Storage.Engine);
        Assert.Empty(configuration.Warnings);
        Assert.DoesNotMatch("secret(?!_file)", string.Concat(configuration.Show()));
    }

    [Theory]
    [InlineData("storage.engine: postgres", "needs postgres.url")]
    [InlineData("postgres.url: postgres://u:secret@db:x/d", "f.yaml:1: postgres.url: a port")]
    public void A_missing_or_wrong_url_is_an_error(string yaml, string problem) =>
        Assert.Contains(problem, Assert.Single(Reading.Problems(yaml)), StringComparison.Ordinal);

    [Theory]
    [InlineData("storage.engine: embedded", "postgres: has no effect")]
    [InlineData("cassandra.hosts: [a]", "postgres: has no effect")]
    [InlineData("storage.embedded.path: here", "storage.embedded: has no effect, because sessions are in PostgreSQL")]
    public void Settings_of_another_engine_get_a_warning(string yaml, string warning) =>
        Assert.Contains(warning, Assert.Single(Reading.Load($"postgres.url: {Url}\n{yaml}").Warnings), StringComparison.Ordinal);

    [Fact]
    public void A_password_on_the_command_line_gets_no_warning_where_Holdfast_hides_it()
    {
        var configuration = ConfigurationLoader.Load(
            "f.yaml",
            () => new MemoryStream(),
            new Dictionary<string, string>(),
            [("--postgres", "postgres.url", Url)]
        );

        Assert.Empty(configuration.Warnings);
    }
}
