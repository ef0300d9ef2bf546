namespace Holdfast.Configuration;

/// <summary>Says whether the text of a setting is valid.</summary>
internal static class SettingTexts
{
    public static bool IsPath(string text) =>
        text.Length <= 1024 && text.All(letter => letter is > ' ' and < '\x7f' and not ('?' or '#'));

    public static bool IsWord(string text) => text.Length is > 0 and <= 255 && text.All(letter => letter is > ' ' and < '\x7f');

    public static bool IsHostOrEmpty(string text) => text.Length == 0 || IsHost(text);

    public static bool IsHost(string text) =>
        text.Length is > 0 and <= 255
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_' or ':' or '[' or ']' or '%');

    public static bool IsIdentifier(string text) =>
        text.Length is > 0 and <= 48 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_');

    public static bool IsHeaderList(string text) =>
        text.Length <= 8192
        && text.All(letter => letter is >= ' ' and <= '~')
        && text.Split(',')
            .All(header =>
                header.Split('=', 2) is [var name, _]
                && name.Trim().Length > 0
                && name.Trim()
                    .All(letter =>
                        char.IsAsciiLetterOrDigit(letter) || "!#$%&'*+-.^_`|~".Contains(letter, StringComparison.Ordinal)
                    )
            );
}
