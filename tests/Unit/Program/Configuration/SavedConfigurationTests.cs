using System.Collections;
using System.Reflection;
using System.Text;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>A file with the output of <c>config show</c>.</summary>
public sealed class SavedConfigurationTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("redis.listen_port: 6379")]
    [InlineData("default_ttl: 500d")]
    [InlineData("default_ttl: 0")]
    [InlineData("redis.default_ttl: 70")]
    [InlineData("base_uri: /sessions/v1/\ndefault_ttl: 86400\nlimits: {max_value_bytes: 1MiB, max_ttl: 400d}")]
    [InlineData("cassandra:")]
    [InlineData("cassandra.authentication: {username: u, password_file: SECRET}")]
    [InlineData("postgres: {url_file: SECRET, password_file: SECRET}")]
    [InlineData("redis.password_file: SECRET")]
    [InlineData("redis.socket: /run/r.sock\nproxy: {to: [a, b], tls.ca: ca.pem}")]
    public void It_gives_the_same_options(string yaml)
    {
        var bytes = Encoding.UTF8.GetBytes(
            yaml.Replace("SECRET", _folder.Write("secret", "postgres://u@db/sessions"), StringComparison.Ordinal)
        );
        foreach (var isContainer in (bool[])[false, true])
        {
            var shown = ConfigurationLoader.Load(
                "f.yaml",
                () => new MemoryStream(bytes),
                new Dictionary<string, string>(),
                isContainer: isContainer
            );

            Assert.Empty(shown.Errors);
            Assert.Equal(ListFields("", shown.Options), ListFields("", Save(shown).Options));
        }
    }

    [Fact]
    public void It_warns_of_a_masked_secret_and_does_not_revive_the_file_that_the_secret_has_replaced()
    {
        var yaml =
            $"postgres: {{url_file: {_folder.Write("url", "postgres://u@db/s")}, password_file: {_folder.Write("old", "old")}}}";

        var saved = Save(Reading.Load(yaml, ("HOLDFAST__POSTGRES__PASSWORD", "new")));

        Assert.NotEqual("old", saved.Options.Storage.Postgres.Password);
        Assert.Single(saved.Warnings, warning =>
            warning.Contains("postgres.password: has the asterisks", StringComparison.Ordinal)
        );
    }

    private static LoadedConfiguration Save(LoadedConfiguration shown) =>
        Reading.Load(string.Join('\n', shown.Show().Select(line => line.Setting + line.Comment)));

    /// <summary>Also the fields that no setting shows, such as the limits of Redis clients.</summary>
    private static IEnumerable<string> ListFields(string path, object? value) =>
        value switch
        {
            IEnumerable items and not string => items.Cast<object>().SelectMany(item => ListFields(path, item)),
            not (null or Enum) when value.GetType().Namespace!.StartsWith("Holdfast", StringComparison.Ordinal) => value
                .GetType()
                .GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                .SelectMany(field => ListFields($"{path}.{field.Name}", field.GetValue(value))),
            _ => [$"{path} = {value}"],
        };
}
