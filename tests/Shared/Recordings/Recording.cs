namespace Holdfast.Testing.Recordings;

/// <summary>What a browser brings to a page.</summary>
internal enum Situation
{
    NoCookie,

    /// <summary>Its session is stored, and has no login.</summary>
    Guest,
    User,

    /// <summary>Its session is not stored.</summary>
    Missing,

    /// <summary>A web server with another secret has logged it in.</summary>
    OtherSecret,

    /// <summary>It is logged in, and the store answers with errors.</summary>
    StoreFails,
}

/// <summary>A command with a session's key.</summary>
/// <param name="Key">Has <c>{old}</c> for the id that the browser came with, and <c>{a}</c>, <c>{b}</c> and so on for other ids.</param>
/// <param name="TtlSeconds">0 if the command sets none.</param>
/// <param name="HasLogin">Whether it stores a value with the user's name.</param>
/// <param name="Bytes">The size of the value that it stores; 0 if it stores none.</param>
internal sealed record RecordedCommand(int Database, string Name, string Key, int TtlSeconds, bool HasLogin, int Bytes)
{
    public static RecordedCommand Parse(string line) =>
        line.Trim().Split(' ') is [var database, var name, var key, .. var rest]
            ? new(
                Number(database),
                name,
                key,
                rest is [[>= '0' and <= '9', ..] ttl, ..] ? Number(ttl) : 0,
                rest.Contains("login"),
                rest is [.., "bytes", var bytes] ? Number(bytes) : 0
            )
            : throw new FormatException(line);

    public override string ToString() =>
        $"  {Database} {Name} {Key}{(TtlSeconds > 0 ? $" {TtlSeconds}" : "")}{(HasLogin ? " login" : "")}"
        + (Bytes > 0 ? $" bytes {Bytes}" : "");

    private static int Number(string text) => int.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
}

/// <summary>One request of a browser.</summary>
/// <param name="Action"><c>page</c>, <c>login</c> or <c>logout</c>.</param>
/// <param name="Shows"><c>user</c>, <c>guest</c> or <c>error</c>.</param>
/// <param name="Cookie"><c>kept</c>, <c>dropped</c>, or the id of the cookie that the response sets.</param>
/// <param name="CookieExpires">Whether the browser drops that cookie after the session's TTL.</param>
internal sealed record RecordedStep(
    Situation Situation,
    string Action,
    string Shows,
    string Cookie,
    bool CookieExpires,
    IReadOnlyList<RecordedCommand> Commands
)
{
    public static RecordedStep Parse(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries) is [var head, .. var commands]
        && head.Split(' ') is [var situation, var action, "shows", var shows, "cookie", var cookie, .. var expiry]
            ? new(
                Enum.Parse<Situation>(situation),
                action,
                shows,
                cookie,
                expiry.Length > 0,
                [.. commands.Select(RecordedCommand.Parse)]
            )
            : throw new FormatException(text);

    public override string ToString() =>
        string.Join(
            '\n',
            Commands
                .Select(command => $"{command}")
                .Prepend($"{Situation} {Action} shows {Shows} cookie {Cookie}{(CookieExpires ? " expires" : "")}")
        );
}

/// <summary>What a framework sends in each situation. RecordingTests keeps its file equal to the real framework, and the simulated users send it.</summary>
/// <param name="Name">As in the game day.</param>
/// <param name="IdPattern">Matches the id at the end of a key.</param>
internal sealed record Recording(string Name, string IdPattern, Func<Random, string> NewId)
{
    private const string Digits = "0123456789";
    private const string Small = "abcdefghijklmnopqrstuvwxyz";
    private const string Capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

    /// <summary>PHP 8.4 has the first form. Before it, the usual php.ini chose the second.</summary>
    private const string PhpId = "([0-9a-f]{32}|[0-9a-v]{26})$";

    public static IReadOnlyList<Recording> All { get; } =
    [
        new("express", @"[\w-]{32}$", random => random.GetString(Digits + Small + Capitals + "_-", 32)),
        new("django", "[0-9a-z]{32}$", random => random.GetString(Digits + Small, 32)),
        new("php", PhpId, random => random.GetString(Digits + Small[..22], 26)),
        new("symfony", PhpId, random => random.GetString(Digits + Small[..22], 26)),
        new("laravel", "[0-9a-zA-Z]{40}$", random => random.GetString(Digits + Small + Capitals, 40)),
        new("rails", "([0-9a-f]{32}){1,2}$", random => random.GetHexString(64, lowercase: true)),
        new("aspnetcore", "[0-9a-f-]{36}$", random => $"{Guid.Parse(random.GetHexString(32))}"),
    ];

    /// <summary>The tests cannot run Spring Session, so its file follows the source of its default repository.</summary>
    public static IReadOnlyList<Recording> Simulated { get; } = [.. All, new("spring", "[0-9a-f-]{36}$", NewUuid)];

    public string Path => RepositoryRoot.Combine("tests", "Shared", "Recordings", $"{Name}.txt");

    public IReadOnlyList<RecordedStep> Steps => field ??= [.. File.ReadAllText(Path).Split("\n\n").Select(RecordedStep.Parse)];

    /// <summary>Returns a GUID of version 4.</summary>
    public static string NewUuid(Random random) =>
        $"{Guid.Parse($"{random.GetHexString(12)}4{random.GetHexString(3)}a{random.GetHexString(15)}")}";
}
