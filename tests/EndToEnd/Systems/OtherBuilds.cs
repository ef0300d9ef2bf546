using Xunit;

namespace Holdfast.Acceptance.Systems;

/// <summary>Builds the program for other systems, outside the working copy. The libraries are compiled once for all.</summary>
internal sealed class OtherBuilds : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>Returns the folder of the program.</summary>
    /// <param name="withRuntime">Whether the folder gets .NET too.</param>
    public async Task<string> PublishAsync(string system, bool withRuntime)
    {
        string[] arguments =
        [
            "publish",
            RepositoryRoot.Combine("src", "Holdfast"),
            "--configuration=Release",
            $"--runtime={system}",
            withRuntime ? "--self-contained" : "--no-self-contained",
            $"--artifacts-path={_folder.Combine("artifacts")}",
            $"--output={_folder.Combine(system)}",
            "-nodeReuse:false",
            "-p:RunAnalyzers=false",
            // The lock files name no system, so this build neither reads nor writes them.
            "-p:RestorePackagesWithLockFile=false",
            "-p:RestoreLockedMode=false",
            $"-p:NuGetLockFilePath={_folder.Combine("none.lock.json")}",
        ];
        using CancellationTokenSource patience = Eventually.CancelAtBuildLimit();
        using ForeignProgram build = ForeignProgram.Start(_folder.Path, "dotnet", arguments);
        Assert.True(await build.ExitCodeAsync(patience.Token) == 0, build.Printed);
        return _folder.Combine(system);
    }
}
