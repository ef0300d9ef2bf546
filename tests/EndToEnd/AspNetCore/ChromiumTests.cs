using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>Whole sites with the packed package. The scripts in Chromium/ have the steps and their checks.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ChromiumTests
{
    private static readonly string s_scripts = RepositoryRoot.Combine("tests/EndToEnd/AspNetCore/Chromium");

    [Fact]
    public async Task Two_browsers_of_the_example_list_and_end_each_other()
    {
        var (site, example) = (await PackedSites.CreateAsync("example", "web"), RepositoryRoot.Combine("examples/aspnetcore"));
        Assert.True((await ForeignProgram.RunAsync(example, "cp", "-r", "Program.cs", "Components", site)).Succeeded);
        await PackedSites.RunAsync(site, "add", "package", "StackExchange.Redis", "--version", "2.10.1");

        await BrowseAsync(await PackedSites.PublishAsync(site, "-p:RootNamespace=Shop"), ["devices.mjs"]);
    }

    [Fact]
    public async Task One_line_makes_the_logouts_of_a_new_site_with_Identity_hold()
    {
        var site = await PackedSites.CreateAsync("identity", "webapp", "--auth", "Individual");
        var line = File.ReadLines(RepositoryRoot.Combine("docs/connect/aspnetcore.md"))
            .First(text => text.StartsWith("builder.", StringComparison.Ordinal));
        var program = $"{site}/Program.cs";
        File.WriteAllText(
            program,
            File.ReadAllText(program)
                .Replace(
                    "var app =",
                    $"if (builder.Configuration[\"WITHOUT_HOLDFAST\"] is null) {line}\nvar app =",
                    StringComparison.Ordinal
                )
        );
        var database = Directory.GetFiles(site, "app.db", SearchOption.AllDirectories).Single();

        var built = await PackedSites.PublishAsync(site);
        (string, string)[] shared =
        [
            ("ConnectionStrings__DefaultConnection", $"DataSource={database}"),
            ("LOCALAPPDATA", site), // for the key ring
        ];
        using var before = await StartSiteAsync(built, new("redis://127.0.0.1:1"), [.. shared, ("WITHOUT_HOLDFAST", "1")]);

        await BrowseAsync(built, ["identity.mjs", $"{before.Address}"], shared);
    }

    private static async Task<Application> StartSiteAsync(string built, Uri store, (string, string)[] variables)
    {
        var site = Application.OfBuild(store, built);
        site.Variables = [("ConnectionStrings__sessions", store.Authority), ("ASPNETCORE_CONTENTROOT", built), .. variables];
        try
        {
            await site.StartAsync();
            return site;
        }
        catch
        {
            site.Dispose();
            throw;
        }
    }

    /// <summary>The script's first argument is the site's address.</summary>
    private static async Task BrowseAsync(string built, string[] script, params (string, string)[] variables)
    {
        ForeignProgram.SkipUnlessInstalled("/usr/bin/chromium");
        await ForeignProgram.RequireNodePackagesAsync(s_scripts);
        await using var store = KillableHoldfast.OnEmbeddedStore();
        await store.StartAsync();
        using var site = await StartSiteAsync(built, store.Address, variables);

        var (succeeded, printed) = await ForeignProgram.RunAsync(
            s_scripts,
            "node",
            [script[0], $"{site.Address}", .. script[1..]]
        );

        Assert.True(succeeded, printed);
        await store.AssertNothingRefusedAsync();
    }
}
