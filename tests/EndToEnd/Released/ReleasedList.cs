using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>A file in <c>Lists/</c>. Each line is something that a release has, and that users may depend on.</summary>
internal static class ReleasedList
{
    public static string[] Read(string name)
    {
        string[] lines = File.ReadAllLines(PathOf(name));
        Assert.NotEmpty(lines);
        return lines;
    }

    /// <summary>Fails if a line of the list is not among today's. With <c>HOLDFAST_RELEASE=1</c>, adds today's lines first.</summary>
    public static void AssertKept(string name, IEnumerable<string> today)
    {
        HashSet<string> present = [.. today];
        if (Environment.GetEnvironmentVariable("HOLDFAST_RELEASE") == "1")
        {
            File.WriteAllLines(PathOf(name), File.ReadAllLines(PathOf(name)).Union(present).Order(StringComparer.Ordinal));
        }

        AssertNoneGone(name, [.. Read(name).Except(present)]);
    }

    public static void AssertNoneGone(string name, IReadOnlyList<string> gone) =>
        Assert.True(
            gone.Count == 0,
            $"These lines of {name} are gone. Restore what they name, or delete them and give the changelog an upgrade step:\n{string.Join('\n', gone)}"
        );

    private static string PathOf(string name) => RepositoryRoot.Combine("tests", "EndToEnd", "Released", "Lists", name);
}
