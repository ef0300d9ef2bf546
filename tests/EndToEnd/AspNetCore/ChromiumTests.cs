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

        await BrowseAsync(await PackedSites.PublishAsync(site, "-p:RootNamespace=Shop"), "devices.mjs");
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
            File.ReadAllText(program).Replace("var app =", $"{line}\nvar app =", StringComparison.Ordinal)
        );
        var database = Directory.GetFiles(site, "app.db", SearchOption.AllDirectories).Single();

        await BrowseAsync(
            await PackedSites.PublishAsync(site),
            "identity.mjs",
            ("ConnectionStrings__DefaultConnection", $"DataSource={database}")
        );
    }

    private static async Task BrowseAsync(string built, string script, params (string, string)[] variables)
    {
        ForeignProgram.SkipUnlessInstalled("/usr/bin/chromium");
        await ForeignProgram.RequireNodePackagesAsync(s_scripts);
        await using var store = KillableHoldfast.OnEmbeddedStore();
        await store.StartAsync();
        using var site = Application.OfBuild(store.Address, built);
        site.Variables =
        [
            ("ConnectionStrings__sessions", store.Address.Authority),
            ("ASPNETCORE_CONTENTROOT", built),
            .. variables,
        ];
        await site.StartAsync();

        var (succeeded, printed) = await ForeignProgram.RunAsync(s_scripts, "node", script, $"{site.Address}");

        Assert.True(succeeded, printed);
        await store.AssertNothingRefusedAsync();
    }
}
