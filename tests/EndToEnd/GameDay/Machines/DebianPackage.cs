using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>Holdfast's package, as <c>ops/package</c> builds it. Each build takes minutes, so a run has only one.</summary>
internal static class DebianPackage
{
    private const string ReleasedCommit = "680287e0";

    private static string? s_current;

    /// <summary>Events take turns, so this needs no lock.</summary>
    public static async Task<string> CurrentAsync() =>
        s_current ??= Environment.GetEnvironmentVariable("HOLDFAST_GAME_DAY_PACKAGE") is { Length: > 0 } given
            ? given
            : await BuildAsync("current", "rm -rf \"$1\"; ops/package \"$1\"");

    /// <summary>That of 0.7.0, which is kept for later runs.</summary>
    public static Task<string> ReleasedAsync() =>
        BuildAsync(
            "0.7.0",
            $"""
            [ ! -d "$1" ] || exit 0
            source=$(mktemp -d)
            tests/unpack-release {ReleasedCommit} "$source"
            "$source/ops/package" "$source/built" && mkdir -p "$(dirname "$1")" && mv "$source/built" "$1"
            rm -rf "$source"
            """
        );

    private static async Task<string> BuildAsync(string name, string script)
    {
        var folder = RepositoryRoot.Combine("artifacts", "game-day", "packages", name);
        using var limit = Eventually.CancelAtBuildLimit();
        var result = await ForeignProgram.RunAsync(
            RepositoryRoot.Path,
            "env",
            ["MSBUILDDISABLENODEREUSE=1", "UseSharedCompilation=false", "sh", "-ec", script, "sh", folder],
            limit.Token
        );
        Assert.True(result is { Succeeded: true } && Directory.Exists(folder), result?.Printed);
        return Assert.Single(Directory.GetFiles(folder, "*.deb"));
    }
}
