using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Tool;

/// <summary>Runs the app host in examples/aspire with Aspire's orchestrator, and without its dashboard.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
[Collection(PackedClone.Collection)]
public sealed class AspireExampleTests(PackedClone clone) : IDisposable
{
    private readonly NewUser _user = new();
    private readonly Uri _web = new($"http://localhost:{Ports.Free()}");

    public void Dispose() => _user.Dispose();

    /// <summary>One test, because its steps share a build.</summary>
    [Fact]
    public async Task A_user_stays_logged_in_between_runs_with_each_kind_of_installation_and_storage()
    {
        await BuildAsync();
        using Browser browser = new(_web);
        using (ForeignProgram withoutTool = Start())
        {
            Assert.NotEqual(0, await withoutTool.ExitCodeAsync(CancellationToken.None));
            Assert.Contains("Holdfast is not installed", withoutTool.Printed, StringComparison.Ordinal);
        }

        await _user.RunAsync("dotnet", ["tool", "install", "--global", "Holdfast", "--source", clone.Artifacts]);
        await WhileRunningAsync(async () => Assert.Equal("ada 0", await browser.PressAsync("login")));
        Assert.NotEmpty(Directory.GetDirectories(_user.Combine("share/holdfast/aspire"), "*-sessions-data"));

        await _user.RunAsync("dotnet", ["tool", "uninstall", "--global", "Holdfast"]);
        await _user.RunAsync("dotnet", ["new", "tool-manifest"]);
        await _user.RunAsync("dotnet", ["tool", "install", "Holdfast", "--source", clone.Artifacts]);
        await WhileRunningAsync(async () => Assert.Equal("ada 1", await browser.PressAsync("add")));

        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        var database = ("ConnectionStrings__db", $"Host=127.0.0.1;Port={postgres.Port};Username=holdfast;Database=sessions");
        await WhileRunningAsync(
            async () =>
            {
                Assert.Equal("nobody", await browser.LoadAsync());
                Assert.Equal("ada 0", await browser.PressAsync("login"));
            },
            database
        );
        Assert.NotEqual("0", await postgres.AskAsync("SELECT count(*) FROM pg_tables WHERE tableowner = 'holdfast'"));
    }

    /// <summary>The example gets a free port, no dashboard, and PostgreSQL if there is a connection string.</summary>
    private async Task BuildAsync()
    {
        _user.Folder = clone.Combine("examples", "aspire");
        string file = Path.Combine(_user.Folder, "AppHost.cs");
        string code = await File.ReadAllTextAsync(file);
        (string Old, string New)[] changes =
        [
            ("CreateBuilder(args)", "CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true })"),
            ("port: 5080", $"port: {_web.Port}"),
            (
                "builder.Build()",
                """
                if (builder.Configuration["ConnectionStrings:db"] is not null) sessions.WithPostgres(builder.AddConnectionString("db"));
                builder.Build()
                """
            ),
        ];
        foreach (var change in changes)
        {
            Assert.Contains(change.Old, code, StringComparison.Ordinal);
            code = code.Replace(change.Old, change.New, StringComparison.Ordinal);
        }

        await File.WriteAllTextAsync(file, code);

        string tools = _user.Combine("aspire");
        await clone.RunAsync("dotnet", "tool", "install", "Aspire.Cli", "--version", "17.0.0", "--tool-path", tools);
        await clone.RunAsync("dotnet", "build", "examples/aspire", $"-p:AspireCliPath={tools}/aspire");

        // Aspire builds the web project at each start, and the new user's feed lacks its packages.
        await clone.RunAsync("dotnet", "restore", "examples/aspnetcore-session", "--packages", _user.Combine("packages"));
    }

    /// <summary>The PATH has only .NET, so that Aspire finds neither another Holdfast nor a container engine.</summary>
    private ForeignProgram Start(params (string, string)[] environment) =>
        _user.Start(
            "dotnet",
            ["bin/Debug/net11.0/aspire.dll"],
            [
                ("PATH", NewUser.Dotnet),
                ("ASPIRE_VERSION_CHECK_DISABLED", "true"),
                ("ASPIRE_ALLOW_UNSECURED_TRANSPORT", "true"),
                .. environment,
            ]
        );

    private async Task WhileRunningAsync(Func<Task> visit, params (string, string)[] environment)
    {
        using ForeignProgram host = Start(environment);
        await host.WaitForPageAsync(_web);
        await visit();

        await ForeignProgram.RunAsync(".", "kill", "-TERM", $"{host.Id}");
        Assert.True(await host.ExitCodeAsync(CancellationToken.None) == 0, host.Printed);
    }
}
