using Xunit;

namespace Holdfast.Acceptance.Tool;

/// <summary>A clone of the last commit, in which 'dotnet pack' has run. The tests of the collection share it.</summary>
public sealed class PackedClone : IAsyncLifetime
{
    public const string Collection = "packed clone";

    private readonly TemporaryFolder _folder = new();

    /// <summary>The packages.</summary>
    public string Artifacts => Combine("artifacts");

    public string PackOutput { get; private set; } = "";

    public string Commit { get; private set; } = "";

    public string Combine(params string[] parts) => Path.Combine([_folder.Path, .. parts]);

    public async ValueTask InitializeAsync()
    {
        await RunAsync("git", "clone", "--quiet", new Uri(RepositoryRoot.Path).AbsoluteUri, ".");
        Commit = (await RunAsync("git", "rev-parse", "HEAD")).Trim();
        PackOutput = await RunAsync("dotnet", "pack", "src/Holdfast");
    }

    /// <summary>Runs a command in the clone. It has this machine's NuGet cache, and so must not install a package of Holdfast.</summary>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        using CancellationTokenSource limit = Eventually.CancelAtBuildLimit();
        var result = await ForeignProgram.RunAsync(
            _folder.Path,
            program,
            arguments,
            limit.Token,
            ("MSBUILDDISABLENODEREUSE", "1"),
            ("ASPIRE_CLI_TELEMETRY_OPTOUT", "1")
        );
        Assert.True(result is { Succeeded: true }, $"{program} {string.Join(' ', arguments)}: {result?.Printed}");
        return result!.Value.Printed;
    }

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }
}

[CollectionDefinition(PackedClone.Collection)]
public sealed class PackedCloneCollection : ICollectionFixture<PackedClone>;
