using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.AspNetCore;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>A web framework in its default set-up.</summary>
/// <param name="Name">Its name for <c>tests/game-day</c>.</param>
/// <param name="Title">The head of its column.</param>
/// <param name="Create">Prepares an application for a store.</param>
/// <param name="ReadVersions">Names the versions of the framework and of its Redis client.</param>
internal sealed partial record Framework(
    string Name,
    string Title,
    Func<Uri, Task<Application>> Create,
    Func<Application, Task<string>> ReadVersions
)
{
    private const string DjangoVersions = """
        import django, redis
        print(f"Django {django.__version__}, redis-py {redis.__version__}")
        """;

    private const string PhpVersions = "echo 'PHP ', PHP_VERSION, ', phpredis ', phpversion('redis');";

    private const string SymfonyVersions = """
        require 'Symfony/Bundle/FrameworkBundle/autoload.php';
        echo 'Symfony ', Symfony\Component\HttpKernel\Kernel::VERSION, ', phpredis ', phpversion('redis');
        """;

    private const string LaravelVersions = """
        require 'Illuminate/autoload.php';
        echo 'Laravel ', Illuminate\Foundation\Application::VERSION, ', phpredis ', phpversion('redis');
        """;

    private const string RailsVersions = """
        puts %w[railties redis].map { |name| "#{name} #{Gem::Specification.find_by_name(name).version}" }.join(", ")
        """;

    public static IReadOnlyList<Framework> All { get; } =
    [
        new("express", "Express", store => Application.ExpressAsync(store, Source("express.mjs")), ReadExpressVersionsAsync),
        new("django", "Django", Application.DjangoAsync, Run(Application.DjangoPython, "-c", DjangoVersions)),
        new("php", "PHP", store => Application.PhpRedisAsync(store, Source("php.php")), Run("php", "-r", PhpVersions)),
        new(
            "symfony",
            "Symfony",
            store => Application.SymfonyAsync(store, Source("symfony.php")),
            Run("php", "-r", SymfonyVersions)
        ),
        new("laravel", "Laravel", Application.LaravelAsync, Run("php", "-r", LaravelVersions)),
        new("rails", "Rails", store => Application.RailsAsync(store, Source("rails.rb")), Run("ruby", "-e", RailsVersions))
        {
            WaitsForStore = false,
        },
        new("aspnetcore", "ASP.NET Core", store => Application.AspNetCoreAsync(store, Source("aspnetcore.cs")), ReadPackagesAsync)
        {
            WaitsForStore = false,
        },
    ];

    /// <summary>They lock the session in each page, which is not their default.</summary>
    public static IReadOnlyList<Framework> WithLocks { get; } =
    [
        .. from usual in All
        where usual.Name is "php" or "laravel"
        select usual with
        {
            Name = $"{usual.Name}-locks",
            Title = $"{usual.Title} with locks",
            Setup = "locks",
        },
    ];

    /// <summary>Rails with the guard of docs/connect/frameworks.md.</summary>
    public static Framework WithGuard { get; } =
        All.Single(usual => usual.Name == "rails") with
        {
            Name = "rails-guard",
            Title = "Rails with its guard",
            Setup = "guard",
        };

    /// <summary>Cookie authentication with Holdfast's own package, so it is no unchanged framework.</summary>
    public static Framework WithPackage { get; } =
        new(
            "aspnetcore-logins",
            "ASP.NET Core with the package",
            async store => Application.OfBuild(store, await PackedSites.BuildPlainAsync()),
            ReadPackagesAsync
        );

    /// <summary>The columns of the whole day.</summary>
    public static IReadOnlyList<Framework> OfWholeDay { get; } =
    [
        .. All,
        WithPackage,
        All.Single(usual => usual.Name == "php") with
        {
            Name = "php-strict",
            Title = "PHP with strict mode",
            Setup = "strict",
        },
        new(
            "express-prefix",
            "Express with a prefix",
            store => Application.ExpressAsync(store, Source("express-prefix.mjs")),
            ReadExpressVersionsAsync
        ),
        OnNode("better-auth", "Better Auth", "better-auth.mjs", "better-auth", "@better-auth/redis-storage", "ioredis"),
        new("gitea", "Gitea", CreateGiteaAsync, Run(GiteaProgram, "--version")) { WaitsForStore = false },
    ];

    /// <summary>They meet the slow pages, but take part in an event only if it names them.</summary>
    public static IReadOnlyList<Framework> OutsideWholeDay { get; } =
    [
        OnNode("fastify", "Fastify", "fastify.mjs", "fastify", "@fastify/session", "connect-redis", "redis"),
        OnNode("fastify-older", "Fastify with an older plugin", "fastify.mjs", "fastify", "fastify-session-before-cas") with
        {
            Setup = "older",
        },
        OnNode("koa", "Koa", "koa.mjs", "koa", "koa-session", "koa-redis"),
        OnNode("koa-generic", "Koa with generic sessions", "koa.mjs", "koa", "koa-generic-session", "koa-redis") with
        {
            Setup = "generic",
        },
        OnNode("authjs", "Auth.js", "authjs.mjs", "@auth/core", "@auth/unstorage-adapter", "unstorage", "ioredis"),
    ];

    private static string GiteaProgram => RepositoryRoot.Combine("artifacts", "tools", "gitea", "bin", "gitea");

    public string Setup { get; private init; } = "usual";

    /// <summary>Whether its Redis client waits for a reply for longer than PostgreSQL is away.</summary>
    public bool WaitsForStore { get; init; } = true;

    public static Framework Named(string name) =>
        Assert.Single([.. OfWholeDay, .. OutsideWholeDay, .. WithLocks, WithGuard], one => one.Name == name);

    private static string Source(params string[] path) =>
        RepositoryRoot.Combine(["tests", "EndToEnd", "GameDay", "Applications", .. path]);

    private static Framework OnNode(string name, string title, string file, params string[] packages) =>
        new(
            name,
            title,
            store => Application.NodeAsync(store, Source("node", file)),
            _ => ReadNodeVersionsAsync(Source("node"), packages)
        );

    private static Task<Application> CreateGiteaAsync(Uri store)
    {
        ForeignProgram.Require(File.Exists(GiteaProgram), "Gitea is missing; tests/install --long installs it with micromamba");
        return Application.NodeAsync(store, Source("node", "gitea.mjs"), GiteaProgram, $"{Ports.Free()}");
    }

    private static Task<string> ReadExpressVersionsAsync(Application application) =>
        ReadNodeVersionsAsync(application.Folder, ["express", "express-session", "connect-redis", "redis"]);

    private static async Task<string> ReadNodeVersionsAsync(string folder, string[] packages)
    {
        var files = await Task.WhenAll(
            packages.Select(name => File.ReadAllTextAsync(Path.Combine(folder, "node_modules", name, "package.json")))
        );
        return string.Join(
            ", ",
            files.Select(file => JsonNode.Parse(file)!).Select(package => $"{package["name"]} {package["version"]}")
        );
    }

    private static Func<Application, Task<string>> Run(string program, params string[] arguments) =>
        async application =>
        {
            var (succeeded, printed) = await ForeignProgram.RunAsync(application.Folder, program, arguments);
            Assert.True(succeeded, printed);
            return printed.Trim();
        };

    private static async Task<string> ReadPackagesAsync(Application application)
    {
        string built = await File.ReadAllTextAsync(Path.Combine(application.Folder, "built", "aspnetcore.deps.json"));
        var packages = RedisPackage().Matches(built).Select(package => package.Value.Replace('/', ' ')).Distinct();
        return $".NET {Environment.Version}, {string.Join(", ", packages)}";
    }

    [GeneratedRegex(@"(?<="")[\w.]*StackExchange\.?Redis/[\d.]+")]
    private static partial Regex RedisPackage();
}
