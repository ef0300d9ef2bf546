using System.Text.RegularExpressions;
using Holdfast.Storage.Systems;

namespace Holdfast.Configuration;

/// <summary>Finds the files that a path or a pattern means to Redis.</summary>
internal static partial class RedisPaths
{
    /// <summary>The path for .NET. The system follows a link before it goes up with <c>..</c>, but .NET would only shorten the text.</summary>
    /// <param name="folder">Where a relative path begins. Empty for the working folder.</param>
    /// <exception cref="FormatException">The system cannot follow the path up to its last <c>..</c>.</exception>
    public static string Combine(string folder, string path)
    {
        path = Path.Combine(folder, path);
        if (UpToLastParent().Match(path) is not { Success: true } start)
        {
            return path;
        }

        return Platform.Current.FollowLinks(start.Value) is { } real
            ? Path.Join(real, path.AsSpan(start.Length).TrimStart('/'))
            : throw new FormatException("a folder before '..' is missing, or is closed to this user: give the path without '..'");
    }

    /// <summary>Returns the files of an <c>include</c>, in their order. Only a pattern can have none.</summary>
    /// <inheritdoc cref="Combine" path="/param"/>
    /// <exception cref="FormatException">The pattern may miss a file that its writer meant.</exception>
    public static string[] FindFiles(string folder, string name)
    {
        if (!IsPattern(name))
        {
            return [Combine(folder, name)];
        }

        string[] files = [.. Expand(folder, name).Select(path => Combine("", path)).Where(path => !Directory.Exists(path))];
        return files.Length == 0 && File.Exists(Combine(folder, name))
            ? throw new FormatException(
                "a file has this very name, but Redis takes the name for a pattern, which misses it: rename the file"
            )
            : files;
    }

    /// <summary>Returns the files that a wildcard skips for their dot, and that Holdfast 0.6 has read. It knew only wildcards in the last part.</summary>
    /// <inheritdoc cref="Combine" path="/param"/>
    public static string[] FindSkippedFiles(string folder, string name)
    {
        var path = Path.GetFullPath(Path.Combine(folder, name));
        var (parent, pattern) = (Path.GetDirectoryName(path), Path.GetFileName(path));
        EnumerationOptions withHidden = new()
        {
            AttributesToSkip = 0,
            MatchType = MatchType.Win32,
            IgnoreInaccessible = true,
        };
        return pattern is ['*' or '?', ..] && Directory.Exists(parent)
            ? [.. Directory.GetFiles(parent, pattern, withHidden).Where(file => Path.GetFileName(file) is ['.', ..])]
            : [];
    }

    /// <summary>
    /// Whether two files have the same order in every locale. Redis 7.0 sorts by the locale of its process, and later versions by bytes.
    /// </summary>
    public static bool HaveFixedOrder(string first, string second)
    {
        var common = first.AsSpan().CommonPrefixLength(second);
        Func<char, bool>[] kinds = [char.IsAsciiDigit, char.IsAsciiLetterLower];
        return common == Math.Min(first.Length, second.Length)
            || kinds.Any(isOfKind => isOfKind(first[common]) && isOfKind(second[common]));
    }

    private static bool IsPattern(string name) => name.AsSpan().ContainsAny('*', '?', '[');

    /// <summary>Redis skips a folder that it cannot list. Holdfast often runs as another user, and would then miss a file that Redis has read.</summary>
    private static string[] Expand(string folder, string pattern)
    {
        try
        {
            // For a plain name behind a wildcard, glob(3) does not list the folder, and so reports no error.
            foreach (var (index, letter) in pattern.Index())
            {
                if (letter == '/' && IsPattern(pattern[..index]))
                {
                    Platform.Current.FindPaths(folder, $"{pattern[..index]}/*");
                }
            }

            return Platform.Current.FindPaths(folder, pattern);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new FormatException(
                "a folder of this pattern is missing, or is closed to this user: create it, let this user read it, or remove the line"
            );
        }
        catch (NotSupportedException unsupported)
        {
            throw new FormatException(unsupported.Message);
        }
    }

    [GeneratedRegex(@"^.*/\.\.(?=/|\z)", RegexOptions.Singleline)]
    private static partial Regex UpToLastParent();
}
