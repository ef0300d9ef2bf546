using System.Diagnostics;

namespace Holdfast.Testing;

/// <summary>A folder that is gone after the test.</summary>
internal sealed class TemporaryFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("holdfast-test-").FullName;

    public string Combine(string name) => System.IO.Path.Combine(Path, name);

    public string Write(string name, string text)
    {
        File.WriteAllText(Combine(name), text);
        return Combine(name);
    }

    /// <summary>Copies a folder in it into another one, with owners and permissions.</summary>
    public async Task CopyToAsync(string name, TemporaryFolder other)
    {
        var copy = await Process.RunAsync("cp", ["-a", "--sparse=always", Combine(name), other.Path]).WithinLimitAsync();
        if (copy.ExitCode != 0)
        {
            throw new IOException($"cp ended with {copy.ExitCode}");
        }
    }

    public void Dispose()
    {
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (DirectoryNotFoundException) when (Directory.Exists(Path))
        {
            Dispose(); // a program that is ending has removed a folder of its own, as Aspire's orchestrator does
        }
    }
}
