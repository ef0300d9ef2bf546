using System.Text;

namespace Holdfast.Access;

/// <summary>How a line of the access file is written: its columns, comments and quotes.</summary>
internal static class AccessLine
{
    public const int Columns = 4;

    /// <summary>The first column that is a list, counted from 0.</summary>
    private const int RightsColumn = 2;

    /// <summary>Also those that a word processor puts in.</summary>
    private const string OpeningQuotes = "\"'“‘";
    private const string ClosingQuotes = "\"'”’";

    /// <summary>
    /// Returns the columns without the comment. A list may have spaces after its commas. In the last column, <c>#</c> is the
    /// start of a prefix, because keys can start with it.
    /// </summary>
    public static List<string> Split(string line)
    {
        List<StringBuilder> columns = [];
        foreach (var word in line.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
        {
            var continuesList = columns.Count > RightsColumn && columns[^1][^1] == ',';
            if (word[0] == '#' && (columns.Count != Columns - 1 || continuesList))
            {
                break;
            }

            if (continuesList)
            {
                columns[^1].Append(word);
            }
            else
            {
                columns.Add(new StringBuilder(word));
            }
        }

        return [.. columns.Select(column => column.ToString())];
    }

    /// <summary>Quotes may be around each prefix, or around the whole list.</summary>
    public static string[] SplitPrefixes(string column)
    {
        var isQuotedAsWhole =
            Unquote(column) is var inner && inner != column && !inner.Contains(column[^1], StringComparison.Ordinal);
        return isQuotedAsWhole ? inner.Split(',') : [.. column.Split(',').Select(Unquote)];
    }

    /// <summary>Whether a prefix looks like half of a quotation, or like a comment.</summary>
    public static bool IsDoubtful(string prefix) =>
        prefix.Length > 0
        && (
            prefix[0] == '#'
            || OpeningQuotes.Contains(prefix[0], StringComparison.Ordinal)
            || ClosingQuotes.Contains(prefix[^1], StringComparison.Ordinal)
        );

    private static string Unquote(string text) =>
        text.Length >= 2
        && OpeningQuotes.IndexOf(text[0], StringComparison.Ordinal) is >= 0 and var kind
        && text[^1] == ClosingQuotes[kind]
            ? text[1..^1]
            : text;
}
