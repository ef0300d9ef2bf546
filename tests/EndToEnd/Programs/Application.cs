using System.Security.Cryptography;
using Holdfast.Acceptance.Frameworks;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>A running web application that uses a store. Those in Applications/ find its address in the variable STORE.</summary>
internal sealed class Application : IDisposable
{
    public const string Python = "/usr/bin/python3"; // Debian's, which has Debian's packages

    private readonly TemporaryFolder _folder = new();
    private readonly string _program;
    private readonly string[] _arguments;
    private ForeignProgram? _process;
    private int _starts;

    /// <param name="arguments">The arguments, given the host and port on which it is to listen.</param>
    private Application(Uri store, string program, Func<string, string[]> arguments)
    {
        Store = store;
        _program = program;
        _arguments = arguments(Address.Authority);
    }

    /// <summary>Long runs and the game day name the Python of a current Django.</summary>
    public static string DjangoPython { get; } =
        Environment.GetEnvironmentVariable("HOLDFAST_TEST_DJANGO_PYTHON") is { Length: > 0 } named ? named : Python;

    public Uri Address { get; } = new($"http://127.0.0.1:{Ports.Free()}");

    /// <summary>The store of the next start.</summary>
    public Uri Store { get; set; }

    /// <summary>The number of processes that serve PHP, and the variable WORKERS.</summary>
    public int Workers { get; set; } = 4;

    /// <summary>Whether its processes give way to all others.</summary>
    public bool HasLowPriority { get; set; }

    /// <summary>The working directory of the application.</summary>
    public string Folder => _folder.Path;

    /// <summary>The variable SETUP, by which an application chooses between its configurations.</summary>
    public string Setup { get; set; } = "";

    /// <summary>More variables. For Laravel, Rails and Symfony, STORE_URL replaces the whole address.</summary>
    public (string, string)[] Variables { get; set; } = [];

    public static Task<Application> PhpRedisAsync(Uri store) => PhpRedisAsync(store, Source("phpredis.php"));

    public static async Task<Application> PhpRedisAsync(Uri store, string source)
    {
        await ForeignProgram.RequireAsync("php", "--ri", "redis");
        return Php(store, source);
    }

    public static async Task<Application> LaravelAsync(Uri store)
    {
        await ForeignProgram.RequireAsync("php", "--ri", "redis");
        await ForeignProgram.RequireAsync("php", "-r", "require 'Illuminate/autoload.php';");
        return Php(store, Source("laravel.php"));
    }

    public static Task<Application> SymfonyAsync(Uri store) => SymfonyAsync(store, Source("symfony.php"));

    public static async Task<Application> SymfonyAsync(Uri store, string source)
    {
        await RequireSymfonyAsync();
        return Php(store, source);
    }

    public static async Task RequireSymfonyAsync()
    {
        await ForeignProgram.RequireAsync("php", "--ri", "redis");
        await ForeignProgram.RequireAsync("php", "-r", "require 'Symfony/Bundle/FrameworkBundle/autoload.php';");
    }

    /// <summary>True for the Symfony of Debian 13, and false for that of Debian 12.</summary>
    public static async Task<bool> IsSymfonyCurrentAsync()
    {
        const string Check = """
            require 'Symfony/Bundle/FrameworkBundle/autoload.php';
            exit(Symfony\Component\HttpKernel\Kernel::MAJOR_VERSION >= 6 ? 0 : 1);
            """;
        return (await ForeignProgram.RunAsync(".", "php", "-r", Check)).Succeeded;
    }

    public static Task<Application> RailsAsync(Uri store) => RailsAsync(store, Source("rails.rb"));

    public static async Task<Application> RailsAsync(Uri store, string source)
    {
        await ForeignProgram.RequireAsync("ruby", "-e", "%w[railties redis webrick].each { |name| gem name }");
        return new(store, "ruby", address => [source, address]);
    }

    public static async Task<Application> DjangoAsync(Uri store)
    {
        await ForeignProgram.RequireAsync(
            DjangoPython,
            "-c",
            "import django, redis; django.VERSION >= (4,) or __import__('django_redis')"
        );
        return new(store, DjangoPython, address => [Source("django_site.py"), "runserver", "--noreload", address]);
    }

    /// <summary>Its key ring has the set-up of the manual.</summary>
    public static async Task<Application> AspNetCoreAsync(Uri store)
    {
        string page = File.ReadAllText(RepositoryRoot.Combine("docs", "operate", "security.md"));
        string[] blocks = page.Split("### The key ring of ASP.NET Core")[1].Split("```");
        Assert.Contains(blocks[3]["csharp".Length..], File.ReadAllText(Source("aspnetcore.cs")), StringComparison.Ordinal);
        Application application = await AspNetCoreAsync(store, Source("aspnetcore.cs"));
        (bool hasCertificate, string printed) = await ForeignProgram.RunAsync(
            application._folder.Path,
            "sh",
            "-c",
            blocks[1]["sh".Length..]
        );
        Assert.True(hasCertificate, printed);
        return application;
    }

    public static async Task<Application> AspNetCoreAsync(Uri store, string source) =>
        OfBuild(store, await DotnetBuilds.RequireAsync(source));

    /// <param name="built">A folder with aspnetcore.dll.</param>
    public static Application OfBuild(Uri store, string built)
    {
        Application application = new(store, "dotnet", address => ["built/aspnetcore.dll", "--urls", $"http://{address}"]);
        Directory.CreateSymbolicLink(application._folder.Combine("built"), built);
        return application;
    }

    /// <summary>An application with the packages of examples/express.</summary>
    public static async Task<Application> ExpressAsync(Uri store, string source)
    {
        string packages = await ExampleApplication.RequireExpressPackagesAsync();
        Application application = new(store, "node", address => ["express.mjs", address]);
        File.Copy(source, application._folder.Combine("express.mjs")); // Node.js looks for packages beside the file
        Directory.CreateSymbolicLink(application._folder.Combine("node_modules"), packages);
        return application;
    }

    /// <summary>A program of Node.js with the packages of its own folder. Its first argument is its address.</summary>
    public static async Task<Application> NodeAsync(Uri store, string source, params string[] arguments)
    {
        await ForeignProgram.RequireNodePackagesAsync(Path.GetDirectoryName(source)!);
        return new(store, "node", address => [source, address, .. arguments]);
    }

    public static async Task<Application> SortedSetsAsync(Uri store)
    {
        string folder = Source("sorted-sets");
        await ForeignProgram.RequireNodePackagesAsync(folder);
        return new(store, "node", address => [Path.Combine(folder, "site.js"), address]);
    }

    /// <summary>oauth2-proxy, which refreshes a session at the first request after a second.</summary>
    public static async Task<Application> OAuth2ProxyAsync(Uri store, Uri identityProvider)
    {
        var version = await ForeignProgram.RunAsync(".", "oauth2-proxy", "--version");
        ForeignProgram.Require(version.Succeeded, "oauth2-proxy is not on the PATH; ./test --long installs it with micromamba");
        return new(store, "oauth2-proxy", address =>
            [
                $"--http-address={address}",
                $"--redirect-url=http://{address}/oauth2/callback",
                "--upstream=static://200",
                "--provider=oidc",
                $"--oidc-issuer-url=http://{identityProvider.Authority}",
                $"--client-id={IdentityProvider.ClientId}",
                "--client-secret=only-for-tests",
                "--email-domain=*",
                "--set-xauthrequest",
                "--pass-access-token",
                $"--cookie-secret={RandomNumberGenerator.GetHexString(32)}",
                "--cookie-secure=false",
                "--cookie-refresh=1s",
                "--session-store-type=redis",
                $"--redis-connection-url=redis://{store.Authority}?read_timeout=10m&dial_timeout=10m",
            ]
        );
    }

    /// <summary>Starts it, in place of the process that runs, and waits until it answers.</summary>
    public async Task StartAsync()
    {
        Stop();
        _process = ForeignProgram.Start(
            _folder.Path,
            HasLowPriority ? "nice" : _program,
            HasLowPriority ? ["-n", "15", _program, .. _arguments] : _arguments,
            [
                ("STORE", Store.Authority),
                ("STORE_LOGIN", Store.UserInfo is "" ? "" : $"{Store.UserInfo}@"),
                ("STORE_PASSWORD", Store.UserInfo.TrimStart(':')),
                ("SETUP", Setup),
                ("HOME", _folder.Combine($"home-{++_starts}")), // no file of an earlier process can stand in for the store
                ("WORKERS", $"{Workers}"),
                ("PHP_CLI_SERVER_WORKERS", $"{Workers}"),
                .. Variables,
            ]
        );
        await _process.WaitForPageAsync(Address);
    }

    public void Stop()
    {
        if (_process is not null)
        {
            _process.Dispose();
            TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _process.Printed.Split('\n').TakeLast(200))); // shown if the test fails
            _process = null;
        }
    }

    public void Dispose()
    {
        Stop();
        _folder.Dispose();
    }

    private static Application Php(Uri store, string source) =>
        new(store, "php", address => ["-d", "display_errors=0", "-d", "max_execution_time=0", "-S", address, source]);

    private static string Source(string file) => RepositoryRoot.Combine("tests", "EndToEnd", "Programs", "Applications", file);
}
