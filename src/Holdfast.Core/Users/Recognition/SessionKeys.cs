using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Sessions;

namespace Holdfast.Users.Recognition;

/// <summary>Keys that Holdfast takes for sessions.</summary>
/// <param name="Pattern">Their common start and a <c>*</c>. It has no id.</param>
/// <param name="Basis"><c>setting</c>, or how sure the guess is: <c>certain</c>, <c>likely</c> or <c>possible</c>.</param>
internal sealed partial record SessionKeys(int Database, string Pattern, long InUse, string Basis)
{
    /// <param name="keys">Several keys of one <see cref="KeyShape"/>.</param>
    public static string PatternOf(IReadOnlyList<SessionKey> keys)
    {
        var first = Databases.NameOf(keys[0]).Span;
        var start = first.Overlaps(KeyNames.IdOf(first), out var idAt) ? first[..idAt] : KeyNames.PrefixOf(first);
        foreach (var key in keys)
        {
            start = start[..start.CommonPrefixLength(Databases.NameOf(key).Span)];
        }

        // The keys can all belong to one user or session, whose id is then in their prefix.
        var text = Encoding.ASCII.GetString(start);
        var words = text.Split(':')
            .TakeWhile(part => Word().IsMatch(part) && !KeyNames.HasRandomId(Encoding.ASCII.GetBytes(part)));
        return text[..Math.Min(text.Length, words.Sum(word => word.Length + 1))] + "*";
    }

    [GeneratedRegex(@"\A[A-Za-z_.-]*[0-9]?[A-Za-z_.-]*\z")]
    private static partial Regex Word();
}
