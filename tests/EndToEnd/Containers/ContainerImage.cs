using System.Text.Json;
using Xunit;

namespace Holdfast.Acceptance.Containers;

/// <summary>The last stage of ops/Containerfile.</summary>
internal static class ContainerImage
{
    public const string ProgramFolder = "/usr/lib/holdfast";

    private static readonly ILookup<string, string> s_instructions = Read();

    /// <summary>Each as <c>NAME=VALUE</c>.</summary>
    public static string[] Variables => Words("ENV");

    public static string User => s_instructions["USER"].Single();

    public static string[] Volumes => Words("VOLUME");

    public static string[] Arguments => Command("CMD");

    private static string[] Words(string instruction) => [.. s_instructions[instruction].SelectMany(text => text.Split(' '))];

    /// <summary>Fails for a command that is no JSON list, and so would need a shell.</summary>
    private static string[] Command(string instruction)
    {
        string text = s_instructions[instruction].Single();
        return JsonSerializer.Deserialize<string[]>(text[text.IndexOf('[', StringComparison.Ordinal)..])!;
    }

    private static ILookup<string, string> Read()
    {
        string[] lines = File.ReadAllText(RepositoryRoot.Combine("ops", "Containerfile"))
            .Replace("\\\n", "", StringComparison.Ordinal)
            .Split('\n');
        var instructions = lines
            .Skip(Array.FindLastIndex(lines, line => line.StartsWith("FROM ", StringComparison.Ordinal)) + 1)
            .Where(line => line.Length > 0 && line[0] != '#')
            .Select(line => line.Split(' ', 2))
            .ToLookup(parts => parts[0], parts => parts[1]);
        string[] understood = ["COPY", "RUN", "ENV", "USER", "VOLUME", "EXPOSE", "HEALTHCHECK", "ENTRYPOINT", "CMD"];
        Assert.Empty(instructions.Select(group => group.Key).Except(understood));
        return instructions;
    }
}
