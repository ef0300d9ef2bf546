using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Builds each .NET application once for all tests of a run.</summary>
internal static class DotnetBuilds
{
    private static readonly SemaphoreSlim s_oneBuild = new(1);
    private static readonly Dictionary<string, string> s_outputs = [];

    /// <summary>Returns the folder with the built program. Skips the test if the packages cannot be restored.</summary>
    /// <param name="project">A project file, or the only source file of an application.</param>
    /// <param name="sources">The source files of a project file.</param>
    public static async Task<string> RequireAsync(string project, params string[] sources)
    {
        await s_oneBuild.WaitAsync();
        try
        {
            return s_outputs.GetValueOrDefault(project) ?? (s_outputs[project] = await BuildAsync(project, sources));
        }
        finally
        {
            s_oneBuild.Release();
        }
    }

    private static async Task<string> BuildAsync(string project, string[] sources)
    {
        // A copy, because the settings of this repository apply to every build inside it.
        TemporaryFolder folder = new();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Dispose();
        foreach (var file in sources.Append(project))
        {
            File.Copy(file, folder.Combine(Path.GetFileName(file)));
        }

        var copy = folder.Combine(Path.GetFileName(project));
        string[] options = ["--artifacts-path", folder.Combine("artifacts"), "--disable-build-servers"];
        await ForeignProgram.RequireAsync("dotnet", ["restore", copy, .. options]);
        var built = await ForeignProgram.RunAsync(
            folder.Path,
            "dotnet",
            ["build", copy, "--no-restore", "-o", "built", .. options]
        );
        Assert.True(built.Succeeded, built.Printed);
        return folder.Combine("built");
    }
}
