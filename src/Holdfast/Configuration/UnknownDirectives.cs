namespace Holdfast.Configuration;

/// <summary>
/// Judges a line of a <c>redis.conf</c> whose name Holdfast does not know. Each release of Redis adds such lines, and most only tune it.
/// </summary>
internal static class UnknownDirectives
{
    /// <summary>These decide who reaches which sessions.</summary>
    private static readonly string[] s_vital = """
        requirepass aclfile user rename-command bind port protected-mode unixsocket unixsocketperm tls-port tls-auth-clients include dir
        """.Split(' ');

    private static readonly string[] s_wordsOfAccess = """
        access acl allow auth bind blacklist cert command crypt deny firewall forbid include listen login pass perm protect read-only
        readonly rename require restrict role secret secur ssl tls token user whitelist
        """.ReplaceLineEndings(" ").Split(' ');

    private static readonly string[] s_ownOptions =
        "config container data framework from http listen listing postgres redis user-attribute".Split(' ');

    /// <summary>Returns why Holdfast may not ignore the line, or null. The text never repeats the name, which may be a part of a password.</summary>
    public static string? FindObjection(RedisLine line) =>
        s_ownOptions.Contains(line.Name) ? "this is an option of Holdfast, and no setting of Redis: put it before --redis-server"
        : Array.Find(s_vital, name => Spelling.IsWithin(edits: name.Length > 4 ? 2 : 1, line.Name, name)) is { } meant
            ? $"Holdfast knows no such setting of Redis: did you mean '{meant}'?"
        : !HasFormOfDirective(line) ? "Holdfast knows no such setting of Redis: correct it, or remove it"
        : MayRestrictAccess(line.Name)
            ? "Holdfast knows no such setting of Redis, and by its name it may restrict access: remove it if the sessions are safe without it"
        : null;

    public static bool MayRestrictAccess(string name) =>
        s_wordsOfAccess.Any(word => name.Contains(word, StringComparison.Ordinal));

    private static bool HasFormOfDirective(RedisLine line) =>
        line is { Name: [>= 'a' and <= 'z', ..], Values: [_, ..] }
        && line.Name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-');
}
