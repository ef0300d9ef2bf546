namespace Holdfast.Configuration;

internal static class Spelling
{
    /// <summary>Whether so many edits make two words equal. An edit adds, removes or replaces a letter, or swaps two neighbours.</summary>
    public static bool IsWithin(int edits, ReadOnlySpan<char> one, ReadOnlySpan<char> other)
    {
        var common = one.CommonPrefixLength(other);
        one = one[common..];
        other = other[common..];
        if (one.IsEmpty || other.IsEmpty || edits == 0)
        {
            return Math.Max(one.Length, other.Length) <= edits;
        }

        var isSwapped = one.Length > 1 && other.Length > 1 && one[0] == other[1] && one[1] == other[0];
        return IsWithin(edits - 1, one[1..], other)
            || IsWithin(edits - 1, one, other[1..])
            || IsWithin(edits - 1, one[1..], other[1..])
            || (isSwapped && IsWithin(edits - 1, one[2..], other[2..]));
    }
}
