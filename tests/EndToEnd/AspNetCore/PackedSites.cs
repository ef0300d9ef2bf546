using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>Builds sites outside the clone, with Holdfast.AspNetCore from a packed file.</summary>
internal static class PackedSites
{
    private static readonly Lock s_lock = new();
    private static Task<string>? s_root;
    private static Task<string>? s_plain;

    /// <summary>Returns the build of the game day's application.</summary>
    public static Task<string> BuildPlainAsync() => Once(ref s_plain, async () =>
        {
            var site = await CreateAsync("plain", "web");
            File.Copy(
                RepositoryRoot.Combine("tests/EndToEnd/GameDay/Applications/aspnetcore-logins.cs"),
                $"{site}/Program.cs",
                overwrite: true
            );
            return await PublishAsync(site);
        });

    /// <summary>Runs <c>dotnet new</c>, adds the package, and returns the folder.</summary>
    /// <remarks>It gets the oldest StackExchange.Redis that the package allows. The other tests have the newest.</remarks>
    public static async Task<string> CreateAsync(string name, params string[] template)
    {
        var site = Directory.CreateDirectory(Path.Combine(await Once(ref s_root, PackAsync), name)).FullName;
        await RunAsync(site, ["new", .. template, "--name", "aspnetcore", "--output", ".", "--no-restore", "--no-update-check"]);
        await RunAsync(site, "add", "package", "Holdfast.AspNetCore");
        return site;
    }

    public static async Task<string> PublishAsync(string site, params string[] options)
    {
        await RunAsync(
            site,
            ["publish", "--output", $"{site}-built", "--disable-build-servers", "-p:CompressionEnabled=false", .. options]
        );
        return $"{site}-built";
    }

    private static Task<string> Once(ref Task<string>? started, Func<Task<string>> start)
    {
        lock (s_lock)
        {
            return started ??= Task.Run(start);
        }
    }

    private static async Task<string> PackAsync()
    {
        TemporaryFolder root = new();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => root.Dispose();
        await RunAsync(
            RepositoryRoot.Path,
            "pack",
            "src/Holdfast.AspNetCore",
            "--no-build",
            "--disable-build-servers",
            "--output",
            root.Combine("packed")
        );

        // In a cache of its own, no older build can stand in for the package.
        root.Write(
            "nuget.config",
            """
            <configuration>
              <config><add key="globalPackagesFolder" value="cache" /></config>
              <packageSources><add key="holdfast" value="packed" /></packageSources>
              <packageSourceMapping>
                <packageSource key="holdfast"><package pattern="Holdfast*" /></packageSource>
                <packageSource key="nuget.org"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """
        );
        return root.Path;
    }

    public static async Task RunAsync(string folder, params string[] arguments)
    {
        var (succeeded, printed) = await ForeignProgram.RunAsync(folder, "dotnet", arguments);
        Assert.True(succeeded, printed);
    }
}
