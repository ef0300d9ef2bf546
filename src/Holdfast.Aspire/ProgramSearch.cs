using Aspire.Hosting;

namespace Holdfast.Aspire;

/// <summary>Finds the program. It downloads nothing, because a package of that name on a public feed is not this one.</summary>
/// <param name="SearchPath">The value of the variable PATH.</param>
/// <param name="GlobalTools">The folder of global .NET tools, which is often not on the PATH of an IDE.</param>
internal sealed record ProgramSearch(string AppHostFolder, string SearchPath, string GlobalTools)
{
    private const string Command = "holdfast";

    public static ProgramSearch ForThisUser(string appHostFolder)
    {
        var home = Environment.GetEnvironmentVariable("DOTNET_CLI_HOME");
        if (string.IsNullOrEmpty(home))
        {
            home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        }

        var searchPath = Environment.GetEnvironmentVariable("PATH") ?? "";
        return new ProgramSearch(appHostFolder, searchPath, Path.Combine(home, ".dotnet", "tools"));
    }

    /// <summary>A local tool comes first, because it is the version that the project has chosen.</summary>
    public ProgramCommand FindInstalled()
    {
        if (ToolManifests.HaveCommand(AppHostFolder, Command))
        {
            return new ProgramCommand("dotnet", "tool", "run", Command, "--");
        }

        var file = OperatingSystem.IsWindows() ? $"{Command}.exe" : Command;
        var folders = SearchPath.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries).Append(GlobalTools);
        if (folders.Select(folder => Path.Combine(folder, file)).FirstOrDefault(File.Exists) is { } program)
        {
            return new ProgramCommand(Path.GetFullPath(program));
        }

        throw new DistributedApplicationException(
            $"Holdfast is not installed: '{Command}' is in no tool manifest of {AppHostFolder}, not on the PATH, and not in "
                + $"{GlobalTools}. In a clone of Holdfast, run 'dotnet pack src/Holdfast' and "
                + "'dotnet tool install --global Holdfast --source artifacts'. Or give AddHoldfast the path of the program."
        );
    }

    public ProgramCommand FindAt(string path)
    {
        var program = Path.GetFullPath(path, AppHostFolder);
        if (!File.Exists(program))
        {
            throw new DistributedApplicationException(
                $"There is no file {program}. Give AddHoldfast the path of the program, or no path to use the installed tool."
            );
        }

        return new ProgramCommand(program);
    }
}
