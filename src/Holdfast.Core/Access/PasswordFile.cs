using System.Text;

namespace Holdfast.Access;

/// <summary>What the text of <c>redis.password_file</c> means. No message repeats a part of it.</summary>
internal static class PasswordFile
{
    public const int MaxPasswordBytes = 1024;

    private const int MaxLines = 1024;
    private const int ShortLength = 8;

    /// <summary>The lines that are passwords. Spaces belong to a password, but a blank line or a comment is none unless the file has nothing else.</summary>
    public static List<(int Number, string Text)> LinesOf(string text)
    {
        var lines = text.Split('\n')
            .Select((line, index) => (Number: index + 1, Text: line.TrimEnd('\r')))
            .Where(line => !string.IsNullOrWhiteSpace(line.Text) && !IsComment(line.Text))
            .ToList();
        return lines.Count > 0 ? lines : [(1, text)];
    }

    /// <summary>
    /// The first two lines as one text, then the first three, and so on. For 0.4.0 the whole file was one password. That password stays
    /// valid, also when the operator appends the next one.
    /// </summary>
    public static IEnumerable<(int LastLine, string Text)> JoinedLinesOf(string text)
    {
        var lines = text.Split('\n');
        var first = LinesOf(text)[0];
        return Enumerable
            .Range(2, lines.Length - 1)
            .Select(count => (LastLine: count, Text: string.Join('\n', lines[..count]).TrimEnd('\r', '\n')))
            .TakeWhile(joined => joined.Text.Length <= MaxPasswordBytes)
            .Where(joined => joined.LastLine >= first.Number && joined.Text.Length >= first.Text.Length); // never only comments
    }

    /// <summary>Returns null if the text is valid.</summary>
    /// <param name="check">Returns the error of one password, or null.</param>
    public static string? FindError(string text, Func<string, string?> check) =>
        text.AsSpan().Count('\n') >= MaxLines
            ? $"expected at most {MaxLines} lines, with one password on each"
            : LinesOf(text)
                .Select(line => check(line.Text) is { } error ? $"{error} (line {line.Number})" : null)
                .FirstOrDefault(error => error is not null);

    /// <summary>Valid lines that may not mean what their writer expects.</summary>
    public static IEnumerable<string> FindWarnings(string text)
    {
        const string IsPart = "and that is part of the password: remove it if the login fails";
        const string IsPassword = "but it is a password with all rights: remove it unless clients use it";
        var lines = LinesOf(text);
        return from line in lines
            let warning = line.Text switch
            {
                _ when IsComment(line.Text) || (lines.Count > 1 && line.Text.TrimStart()[0] == '#') =>
                    $"looks like a comment, {IsPassword}",
                _ when lines.Count > 1 && line.Text.Length < ShortLength => $"is easy to guess, {IsPassword}",
                [.., var last] when char.IsWhiteSpace(last) => $"ends with a space or a tab, {IsPart}",
                [var first, ..] when char.IsWhiteSpace(first) => $"begins with a space or a tab, {IsPart}",
                _ when line.Text.AsSpan().ContainsAny("\0\r\uFEFF\uFFFD") =>
                    "has an invisible or invalid character: if the login fails, save the file as UTF-8 with line feeds",
                _ => null,
            }
            where warning is not null
            select $"line {line.Number} {warning}";
    }

    public static bool HasValidLength(string password) => Encoding.UTF8.GetByteCount(password) is > 0 and <= MaxPasswordBytes;

    /// <summary>A comment needs the space, because a generated password can start with <c>#</c>.</summary>
    private static bool IsComment(string line) => line.TrimStart() is "#" or ['#', ' ' or '\t', ..];
}
