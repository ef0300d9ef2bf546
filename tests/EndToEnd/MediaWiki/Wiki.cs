
namespace Holdfast.Acceptance.MediaWiki;

/// <summary>
/// A MediaWiki of one test: installed on SQLite into a temporary folder, served by PHP's own web server, its sessions in
/// the store under test. Lives in this folder: the wiki, its editors, and what came of their edits.
/// </summary>
internal sealed class Wiki : IDisposable
{
    public const string Password = "ninety-nine red balloons";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-wiki-");
    private readonly Dictionary<string, string> _environment;
    private ForeignProgram? _server;

    private Wiki(Uri sessions)
    {
        Address = new Uri($"http://127.0.0.1:{Ports.Free()}");
        _environment = new()
        {
            ["MW_INSTALL_PATH"] = Php.Code,
            ["WIKI_FOLDER"] = _folder.FullName,
            ["WIKI_SERVER"] = Address.GetLeftPart(UriPartial.Authority),
            ["WIKI_SESSION_STORE"] = sessions.ToString(),
            ["PHP_CLI_SERVER_WORKERS"] = "4",
        };
    }

    public Uri Address { get; }

    /// <summary>The log of the web server, with one line for each request, and the errors of PHP.</summary>
    public string Output => _server?.Printed ?? "";

    /// <summary>Skips the test where a wiki cannot run, and says what is missing.</summary>
    public static async Task SkipUnlessInstalledAsync()
    {
        IReadOnlyList<string> missing = await Php.MissingPackagesAsync();
        ForeignProgram.Require(missing.Count == 0, $"needs Debian's packages {string.Join(", ", missing)}");
    }

    /// <summary>Installs and serves a wiki that has an account for each of the names.</summary>
    /// <param name="sessions">Where the store is, base URI included.</param>
    /// <param name="accounts">Names of users.</param>
    public static async Task<Wiki> StartAsync(Uri sessions, IEnumerable<string> accounts)
    {
        Wiki wiki = new(sessions);
        try
        {
            await wiki.InstallAsync(accounts);
            await wiki.ServeAsync();
            return wiki;
        }
        catch
        {
            wiki.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _server?.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task InstallAsync(IEnumerable<string> accounts)
    {
        foreach (string name in new[] { "cache", "tmp", "images" })
        {
            _ = _folder.CreateSubdirectory(name);
        }

        _ = await Php.RunAsync(
            _environment, Maintenance("install"), "--confpath", _folder.FullName, "--dbtype", "sqlite",
            "--dbpath", Path.Combine(_folder.FullName, "data"), "--dbname", "wiki", "--scriptpath", "",
            "--server", _environment["WIKI_SERVER"], "--skins", "", "--pass", Password, "Holdfast", "Keeper");
        string settings = Path.Combine(_folder.FullName, "LocalSettings.php");
        string ours = RepositoryRoot.Combine("tests", "EndToEnd", "MediaWiki", "session-store.php");
        await File.AppendAllTextAsync(settings, $"\nrequire '{ours}';\n");
        _environment["MW_CONFIG_FILE"] = settings;
        foreach (string account in accounts)
        {
            _ = await Php.RunAsync(_environment, Maintenance("createAndPromote"), account, Password);
        }
    }

    private async Task ServeAsync()
    {
        _server = Php.Serve(_environment, Address);
        using HttpClient http = new();
        Uri probe = new(Address, "api.php?action=query&meta=siteinfo&format=json");
        await Eventually.TrueAsync(
            async () => await AnswersAsync(http, probe) || (_server.HasExited ? throw new InvalidOperationException($"The wiki ended:\n{Output}") : false),
            "an answer of the wiki");
    }

    private static async Task<bool> AnswersAsync(HttpClient http, Uri probe)
    {
        try
        {
            using HttpResponseMessage answer = await http.GetAsync(probe);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false; // not listening yet
        }
    }

    private static string Maintenance(string script) => Path.Combine(Php.Code, "maintenance", script + ".php");
}
