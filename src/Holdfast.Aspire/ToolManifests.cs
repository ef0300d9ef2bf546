using System.Text.Json;
using Aspire.Hosting;

namespace Holdfast.Aspire;

/// <summary>Reads the manifests of local .NET tools as 'dotnet tool run' does: from a folder upwards, until one is the root.</summary>
internal static class ToolManifests
{
    private const string FileName = "dotnet-tools.json";

    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web)
    {
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,
    };

    public static bool HaveCommand(string folder, string command)
    {
        foreach (var manifest in Paths(folder).Where(File.Exists).Select(Read))
        {
            if (manifest?.Tools?.Values.Any(tool => tool?.Commands?.Contains(command) == true) == true)
            {
                return true;
            }

            if (manifest?.IsRoot == true)
            {
                break;
            }
        }

        return false;
    }

    private static IEnumerable<string> Paths(string start)
    {
        for (var folder = new DirectoryInfo(start); folder is not null; folder = folder.Parent)
        {
            yield return Path.Combine(folder.FullName, ".config", FileName);
            yield return Path.Combine(folder.FullName, FileName);
        }
    }

    private static Manifest? Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize<Manifest>(File.ReadAllText(path), s_json);
        }
        catch (JsonException failure)
        {
            throw new DistributedApplicationException(
                $"The tool manifest {path} is not valid. Correct it, or give AddHoldfast the path of the program. {failure.Message}",
                failure
            );
        }
    }

    private sealed record Manifest(bool IsRoot, Dictionary<string, Tool?>? Tools);

    private sealed record Tool(List<string>? Commands);
}
