using System.Text.RegularExpressions;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Xunit;

namespace Holdfast.Acceptance.FirstSteps;

/// <summary>Types the commands of the manual's section "Two instances with PostgreSQL", with free ports in place of its own.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed partial class TwoInstancesTests
{
    private readonly Dictionary<string, string> _ports = [];

    [Fact]
    public async Task A_user_stays_logged_in_while_each_instance_is_killed()
    {
        ForeignProgram.SkipUnlessInstalled("/usr/bin/redis-cli");
        string page = await File.ReadAllTextAsync(RepositoryRoot.Combine("docs", "operate", "proxy.md"));
        string[] lines = Section().Match(page).Value.Split('\n');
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
        var instances = CommandsOf("HOLDFAST__REDIS__PASSWORD=", lines);
        await using var first = StartInstance(clone.Path, instances[0]);
        await using var second = StartInstance(clone.Path, instances[1]);
        await Task.WhenAll(first.ServingAsync(), second.ServingAsync());
        await using var proxy = await ProxyProcess.ListenAsync(CommandsOf("holdfast proxy ", lines).Single()[2..]);
        await proxy.UntilAllServeAsync();
        var withoutPassword = await ForeignProgram.RunAsync(clone.Path, "redis-cli", "-p", _ports["6379"], "GET", "key");
        Assert.Contains("NOAUTH", withoutPassword.Printed, StringComparison.Ordinal);

        (string, string)[] environment =
        [
            ("LOCALAPPDATA", clone.Path), // the keys for cookies
            ("MSBUILDDISABLENODEREUSE", "1"),
            ("UseSharedCompilation", "false"),
        ];
        using var site = ForeignProgram.Start(clone.Path, "dotnet", CommandsOf("dotnet ", lines).Single()[1..], environment);
        await site.WaitForPageAsync(PageAt("5001"));
        using Browser browser = new(PageAt("5001"));
        await Eventually.TrueAsync(async () => await browser.PressAsync("login") == "ada 0", "a login");

        var info = await ForeignProgram.RunAsync(
            clone.Path,
            "bash",
            "-c",
            string.Join(' ', CommandsOf("redis-cli ", lines).Single())
        );
        Assert.Equal($"process_id:{first.Id}", info.Printed.Trim());
        await KillAndReloadAsync(first, browser);
        await Eventually.TrueAsync(
            async () => (await proxy.ReadStatusAsync()).Instances.Any(instance => instance.State == "down"),
            "an instance that is down"
        );

        await using var restarted = StartInstance(clone.Path, instances[0]);
        await restarted.ServingAsync();
        await proxy.UntilAllServeAsync();
        await KillAndReloadAsync(second, browser);
        Assert.Equal(0, await restarted.TerminateAsync());
    }

    /// <summary>The command has the form <c>NAME=VALUE holdfast serve …</c>.</summary>
    private static Testing.HoldfastProcess StartInstance(string folder, string[] command)
    {
        string[] variable = command[0].Split('=');
        return Testing.HoldfastProcess.Start(
            folder,
            command[2..],
            (variable[0], variable[1]),
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
    }

    private static async Task KillAndReloadAsync(Testing.HoldfastProcess instance, Browser browser)
    {
        await instance.SignalAsync("KILL");
        await instance.ExitAsync();

        // A page can fail on a machine that stands still, but it must never show nobody.
        string page = "";
        await Eventually.TrueAsync(async () => (page = await browser.LoadAsync()) != "500", "a page");
        Assert.Equal("ada 0", page);
    }

    private static void CopyExample(string clone)
    {
        string copy = Directory.CreateDirectory(Path.Combine(clone, "examples", "aspnetcore-session")).FullName;
        foreach (string file in Directory.GetFiles(RepositoryRoot.Combine("examples", "aspnetcore-session")))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }
    }

    private Uri PageAt(string port) => new($"http://127.0.0.1:{_ports[port]}");

    private List<string[]> CommandsOf(string start, string[] lines) =>
        [
            .. lines
                .Where(line => line.StartsWith(start, StringComparison.Ordinal))
                .Select(line => Port().Replace(line, port => FreePortFor(port.Value)).Split(' ')),
        ];

    private string FreePortFor(string port) => _ports.TryGetValue(port, out var free) ? free : _ports[port] = $"{Ports.Free()}";

    [GeneratedRegex(@"^## Two instances with PostgreSQL\n.*?(?=^## )", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Section();

    [GeneratedRegex("-c \"([^\"]+)\"")]
    private static partial Regex Statement();

    [GeneratedRegex(@"\b\d{4}\b")]
    private static partial Regex Port();
}
