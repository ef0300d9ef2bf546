using System.Globalization;
using Holdfast.Operations;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Redis.Commands;

/// <summary>The options of SCAN, HSCAN, SSCAN and ZSCAN.</summary>
/// <param name="Pattern">Null for everything.</param>
/// <param name="Type">In capitals; null for all.</param>
internal record struct ScanOptions(ReadOnlyMemory<byte>? Pattern, long Count, string? Type)
{
    /// <summary>A pattern is tried at each byte of each name, so its length bounds the work.</summary>
    private const int LongestPattern = 4 * 1024;

    /// <summary>As Redis reads it: an empty one, which clients send for a null, is 0, and one below 0 wraps around.</summary>
    public static long CursorAt(Call call, int index)
    {
        var text = call.Arguments[index].Span;
        if (text.IsEmpty)
        {
            return 0;
        }

        var digits = text[0] is (byte)'-' or (byte)'+' ? text[1..] : text;
        return ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var cursor)
            ? long.CreateSaturating(text[0] == '-' ? unchecked(0 - cursor) : cursor)
            : throw new CommandException("ERR invalid cursor");
    }

    public static ReadOnlyMemory<byte> PatternAt(Call call, int index, string what = "pattern") =>
        call.Arguments[index].Length <= LongestPattern
            ? call.Arguments[index]
            : throw OperationException.Beyond(
                $"a {what} may have at most {LongestPattern} bytes",
                "Use a shorter one in the application."
            );

    public static ScanOptions Parse(Call call, int first, bool takesType)
    {
        var arguments = call.Arguments;
        ScanOptions options = default;
        for (var index = first; index < arguments.Count; index += 2)
        {
            options = (index + 1 < arguments.Count ? arguments.WordAt(index) : "") switch
            {
                "MATCH" => options with { Pattern = PatternAt(call, index + 1) },
                "COUNT" when call.IntegerAt(index + 1) is > 0 and var count => options with { Count = count },
                "TYPE" when takesType => options with { Type = arguments.WordAt(index + 1) },
                _ => throw Errors.Syntax(),
            };
        }

        return options;
    }

    public static Reply Page(long cursor, IEnumerable<ReadOnlyMemory<byte>> found) =>
        Reply.Array(Reply.String(Integers.Format(cursor)), Reply.Strings(found));

    /// <summary>The options of HSCAN, SSCAN or ZSCAN. As in Redis, those of a missing key are not checked.</summary>
    /// <remarks>A collection is one entry, so its first page has everything, as that of a small one in Redis.</remarks>
    public static ScanOptions For(Call call, CollectionValue collection) =>
        collection.IsEmpty ? default : Parse(call, 3, takesType: false);

    /// <summary>As in Redis, an empty name matches a single star, and no other pattern of stars.</summary>
    public readonly bool Matches(ReadOnlySpan<byte> name) =>
        Pattern is not { Span: var pattern }
        || pattern is [(byte)'*']
        || ((!name.IsEmpty || pattern.IsEmpty) && Glob.Matches(pattern, name));
}
