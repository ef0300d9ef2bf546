using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>A running copy of an application in examples/. The copy has the store's address instead of 127.0.0.1:6379.</summary>
internal sealed class ExampleApplication : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly (string, string)[] _variables;
    private ForeignProgram? _program;

    private ExampleApplication(string name, Uri store, ClientSetup? setup)
    {
        _variables = setup?.Variables ?? [];
        foreach (string file in Directory.GetFiles(RepositoryRoot.Combine("examples", name)))
        {
            string text = File.ReadAllText(file);
            _folder.Write(Path.GetFileName(file), setup?.ApplyTo(text) ?? text.Replace("127.0.0.1:6379", store.Authority + store.AbsolutePath.TrimEnd('/'), StringComparison.Ordinal));
        }
    }

    public Uri Address { get; } = new($"http://127.0.0.1:{Ports.Free()}");

    public static Task<ExampleApplication> StartPhpAsync(Uri store) => StartPhpWithAsync(store, null);

    public static async Task<ExampleApplication> StartPhpWithAsync(Uri store, ClientSetup? setup)
    {
        await ForeignProgram.RequireAsync("php", "--ri", "redis");
        ExampleApplication application = new("php", store, setup);
        return await application.StartAsync("php", ["-c", "php.ini", "-S", application.Address.Authority, "index.php"]);
    }

    public static Task<ExampleApplication> StartExpressAsync(Uri store) => StartExpressWithAsync(store, "");

    /// <param name="store">The store's address.</param>
    /// <param name="moreCode">Is appended to app.js.</param>
    public static async Task<ExampleApplication> StartExpressWithAsync(Uri store, string moreCode, ClientSetup? setup = null)
    {
        string packages = await RequireExpressPackagesAsync();
        ExampleApplication application = new("express", store, setup);
        await File.AppendAllTextAsync(application._folder.Combine("app.js"), moreCode);
        Directory.CreateSymbolicLink(application._folder.Combine("node_modules"), packages);
        return await application.StartAsync("node", ["app.js"], ("PORT", $"{application.Address.Port}"));
    }

    /// <summary>Installs the packages of examples/express, and returns their folder.</summary>
    public static async Task<string> RequireExpressPackagesAsync()
    {
        await ForeignProgram.RequireAsync("node", "-e", "if (parseInt(process.versions.node) < 26) throw 'needs Node.js 26 or later'");
        string example = RepositoryRoot.Combine("examples", "express");
        await ForeignProgram.RequireNodePackagesAsync(example);
        return Path.Combine(example, "node_modules");
    }

    /// <summary>Debian's Django, with django-redis.</summary>
    public static Task<ExampleApplication> StartDjangoAsync(Uri store) => StartDjangoWithAsync(store, null);

    public static async Task<ExampleApplication> StartDjangoWithAsync(Uri store, ClientSetup? setup)
    {
        const string Python = "/usr/bin/python3"; // Debian's, which has Debian's packages
        await ForeignProgram.RequireAsync(Python, "-c", "import django, django_redis");
        return await RunDjangoAsync(Python, store, setup, RetryForEver);
    }

    /// <summary>A current Django, with its own Redis backend, as the manual sets it up.</summary>
    public static Task<ExampleApplication> StartCurrentDjangoAsync(Uri store) => StartCurrentDjangoWithAsync(store, null, RetryForEver);

    /// <param name="edit">Changes app.py.</param>
    public static async Task<ExampleApplication> StartCurrentDjangoWithAsync(Uri store, ClientSetup? setup, Func<string, string> edit)
    {
        const string Variable = "HOLDFAST_TEST_DJANGO_PYTHON";
        string python = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named
            ? named
            : RepositoryRoot.Combine("artifacts", "tools", "django", "bin", "python");
        ForeignProgram.Require(File.Exists(python), $"no Django 4 or later; ./test --ci installs it with micromamba, or {Variable} names its Python");
        await ForeignProgram.RequireAsync(python, "-c", "import redis, django.core.cache.backends.redis");
        return await RunDjangoAsync(python, store, setup, edit);
    }

    public static Task<ExampleApplication> StartAspNetCoreAsync(Uri store) => StartAspNetCoreWithAsync(store, null);

    public static async Task<ExampleApplication> StartAspNetCoreWithAsync(Uri store, ClientSetup? setup)
    {
        string example = RepositoryRoot.Combine("examples", "aspnetcore-session");
        string built = await DotnetBuilds.RequireAsync(Path.Combine(example, "aspnetcore.csproj"), Path.Combine(example, "Program.cs"));
        ExampleApplication application = new("aspnetcore-session", store, setup);
        return await application.StartAsync(
            "dotnet",
            [Path.Combine(built, "aspnetcore.dll"), "--urls", $"{application.Address}"],
            ("ConnectionStrings__sessions", setup?.Address ?? store.Authority),
            ("HOME", application._folder.Path)); // its keys for cookies are there
    }

    public void Dispose()
    {
        _program?.Dispose();
        _folder.Dispose();
    }

    /// <summary>Lets a page of Django wait, however slowly the store starts.</summary>
    private static string RetryForEver(string code)
    {
        const string Retries = "ConstantBackoff(0.2), 100)";
        Assert.Contains(Retries, code, StringComparison.Ordinal);
        return code.Replace(Retries, "ConstantBackoff(0.2), -1)", StringComparison.Ordinal);
    }

    private static async Task<ExampleApplication> RunDjangoAsync(string python, Uri store, ClientSetup? setup, Func<string, string> edit)
    {
        ExampleApplication application = new("django", store, setup);
        application._folder.Write("app.py", edit(await File.ReadAllTextAsync(application._folder.Combine("app.py"))));
        return await application.StartAsync(python, ["app.py", "runserver", "--noreload", application.Address.Authority]);
    }

    private async Task<ExampleApplication> StartAsync(string program, string[] arguments, params (string, string)[] environment)
    {
        _program = ForeignProgram.Start(_folder.Path, program, arguments, [.. environment, .. _variables]);
        await _program.WaitForPageAsync(Address);
        return this;
    }
}
