using System.Text;

namespace Holdfast.Access;

/// <summary>What the text of <c>redis.password_file</c> means. No message repeats a part of it.</summary>
public static class PasswordFile
{
    public const int MaxPasswordBytes = 1024;

    private const int MaxLines = 1024;
    private const int ShortLength = 9;

    /// <summary>The lines that are passwords. Spaces belong to a password, but a blank line or a comment is none.</summary>
    public static List<(int Number, string Text)> LinesOf(string text)
    {
        var lines = Array.ConvertAll(text.Split('\n'), line => line.TrimEnd('\r'));
        return
        [
            .. from line in lines.Index()
            where !string.IsNullOrWhiteSpace(line.Item) && !IsComment(line.Item)
            where line.Index == 0 || !IsWrappedEnd(line.Item, lines[line.Index - 1])
            select (line.Index + 1, line.Item),
        ];
    }

    /// <summary>Returns null if the text is valid.</summary>
    /// <param name="check">Returns the error of one password, or null.</param>
    public static string? FindError(string text, Func<string, string?> check) =>
        text.AsSpan().Count('\n') >= MaxLines ? $"expected at most {MaxLines} lines, with one password on each"
        : LinesOf(text) is [] ? "expected a password, but the file is empty or has only comments"
        : LinesOf(text)
            .Select(line => check(line.Text) is { } error ? $"{error} (line {line.Number})" : null)
            .FirstOrDefault(error => error is not null);

    /// <summary>Valid lines that may not mean what their writer expects.</summary>
    public static IEnumerable<string> FindWarnings(string text)
    {
        const string IsPart = "and that is part of the password: remove it if authentication fails";
        const string IsPassword = "but it is a password with all rights: remove it unless clients use it";
        var lines = LinesOf(text);
        return from line in lines
            let warning = line.Text switch
            {
                _ when lines.Count > 1 && line.Text.TrimStart()[0] == '#' => $"looks like a comment, {IsPassword}",
                [.., var last] when char.IsWhiteSpace(last) => $"ends with a space or a tab, {IsPart}",
                [var first, ..] when char.IsWhiteSpace(first) => $"begins with a space or a tab, {IsPart}",
                _ when line.Text.AsSpan().ContainsAny("\0\r\uFEFF\uFFFD") =>
                    "has an invisible or invalid character: if authentication fails, save the file as UTF-8 with line feeds",
                _ when lines.Count > 1 && line.Text.Length < ShortLength => $"is easy to guess, {IsPassword}",
                _ => null,
            }
            where warning is not null
            select $"line {line.Number} {warning}";
    }

    public static bool HasValidLength(string password) => Encoding.UTF8.GetByteCount(password) is > 0 and <= MaxPasswordBytes;

    /// <summary>openssl and base64 wrap a long password. Its last line can have a single byte, and must not log in alone.</summary>
    private static bool IsWrappedEnd(string line, string before) => line.Length == 4 && before.Length is 64 or 76;

    /// <summary>A comment needs the space, because a generated password can start with <c>#</c>.</summary>
    private static bool IsComment(string line) =>
        line.TrimStart() is ['#', .. var rest] && rest.TrimStart('#') is "" or [' ' or '\t', ..];
}
