using System.Text.RegularExpressions;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.FirstSteps;

/// <summary>Types the commands of the README's section "Two instances with PostgreSQL", with free ports in place of its own.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed partial class TwoInstancesTests
{
    private readonly Dictionary<string, string> _ports = [];

    [Fact]
    public async Task A_user_of_the_first_instance_stays_logged_in_on_the_second()
    {
        string readme = await File.ReadAllTextAsync(RepositoryRoot.Combine("README.md"));
        string[] lines = Section().Match(readme).Value.Split('\n');
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        _ports["5432"] = $"{postgres.Port}";
        await RealPostgres.AskAsync(postgres.Port, "DROP DATABASE sessions", "postgres");
        await RealPostgres.AskAsync(postgres.Port, "DROP USER holdfast", "postgres");
        foreach (Match statement in Statement().Matches(lines.Single(line => line.Contains(" psql ", StringComparison.Ordinal))))
        {
            await RealPostgres.AskAsync(postgres.Port, statement.Groups[1].Value, "postgres");
        }

        using TemporaryFolder clone = new();
        CopyExample(clone.Path);
        var (instances, servers) = (ArgumentsOf("holdfast", lines), ArgumentsOf("dotnet", lines));
        await using var first = Testing.HoldfastProcess.Start(clone.Path, instances[0], ("HOLDFAST__ADMIN__LISTEN_PORT", "0"));
        await using var second = Testing.HoldfastProcess.Start(clone.Path, instances[1], ("HOLDFAST__ADMIN__LISTEN_PORT", "0"));
        await Task.WhenAll(first.ServingAsync(), second.ServingAsync());
        (string, string)[] environment =
        [
            ("LOCALAPPDATA", clone.Path), // the keys for cookies
            ("MSBUILDDISABLENODEREUSE", "1"),
            ("UseSharedCompilation", "false"),
        ];
        using var firstServer = ForeignProgram.Start(clone.Path, "dotnet", servers[0], environment);
        await firstServer.WaitForPageAsync(PageAt("5001"));
        using var secondServer = ForeignProgram.Start(clone.Path, "dotnet", servers[1], environment);
        await secondServer.WaitForPageAsync(PageAt("5002"));

        using Browser browser = new(PageAt("5001"));
        await Eventually.TrueAsync(async () => await browser.PressAsync("login") == "ada 0", "a login");
        Assert.Equal(0, await first.TerminateAsync());
        browser.Application = PageAt("5002");

        // A page can fail on a machine that stands still, but it must never show nobody.
        string page = "";
        await Eventually.TrueAsync(async () => (page = await browser.LoadAsync()) != "500", "a page");
        Assert.Equal("ada 0", page);
    }

    private static void CopyExample(string clone)
    {
        string copy = Directory.CreateDirectory(Path.Combine(clone, "examples", "aspnetcore")).FullName;
        foreach (string file in Directory.GetFiles(RepositoryRoot.Combine("examples", "aspnetcore")))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }
    }

    private Uri PageAt(string port) => new($"http://127.0.0.1:{_ports[port]}");

    private List<string[]> ArgumentsOf(string program, string[] lines) =>
        [
            .. lines
                .Where(line => line.StartsWith($"{program} ", StringComparison.Ordinal))
                .Select(line => Port().Replace(line, port => FreePortFor(port.Value)).Split(' ')[1..]),
        ];

    private string FreePortFor(string port) => _ports.TryGetValue(port, out var free) ? free : _ports[port] = $"{Ports.Free()}";

    [GeneratedRegex(@"^## Two instances with PostgreSQL\n.*?(?=^## )", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Section();

    [GeneratedRegex("-c \"([^\"]+)\"")]
    private static partial Regex Statement();

    [GeneratedRegex(@"\b\d{4}\b")]
    private static partial Regex Port();
}
