using System.Text;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>Loads configurations that a test contains.</summary>
internal static class Reading
{
    /// <summary>Fails the test if the configuration has errors.</summary>
    public static LoadedConfiguration Load(string yaml, params (string Name, string Value)[] environment)
    {
        var configuration = Load(Encoding.UTF8.GetBytes(yaml), environment);
        Assert.Empty(configuration.Errors);
        return configuration;
    }

    public static LoadedConfiguration Load(byte[] bytes, params (string Name, string Value)[] environment) => ConfigurationLoader.Load(
        "f.yaml", () => new MemoryStream(bytes), environment.ToDictionary(pair => pair.Name, pair => pair.Value, StringComparer.Ordinal));

    public static HoldfastOptions Options(string yaml, params (string Name, string Value)[] environment) => Load(yaml, environment).Options;

    /// <summary>Returns all errors. Fails the test if there are none.</summary>
    public static string[] Problems(string yaml, params (string Name, string Value)[] environment) =>
        Problems(Encoding.UTF8.GetBytes(yaml), environment);

    public static string[] Problems(byte[] bytes, params (string Name, string Value)[] environment)
    {
        var errors = Load(bytes, environment).Errors;
        Assert.NotEmpty(errors);
        return [.. errors];
    }
}
