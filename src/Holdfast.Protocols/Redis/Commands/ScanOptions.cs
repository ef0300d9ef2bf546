using System.Globalization;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The options of SCAN, HSCAN, SSCAN and ZSCAN.</summary>
/// <param name="Pattern">Null for everything.</param>
/// <param name="Type">In capitals; null for all.</param>
internal record struct ScanOptions(ReadOnlyMemory<byte>? Pattern, long Count, string? Type)
{
    /// <summary>A pattern is tried at each byte of each name, so its length bounds the work.</summary>
    private const int LongestPattern = 4 * 1024;

    /// <summary>Redis returns 10, but a page is read whole anyway.</summary>
    private const int UsualItems = 100;

    private const int MaxItems = 10_000;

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

    /// <summary>Serves HSCAN, SSCAN or ZSCAN. As in Redis, the options of a missing key are not checked.</summary>
    /// <param name="show">Returns the strings for those items of a part that match.</param>
    public static async ValueTask<Reply> ScanAsync<TPart>(
        Call call,
        long cursor,
        INamedItems<TPart> collection,
        Func<TPart, ScanOptions, IEnumerable<ReadOnlyMemory<byte>>> show
    )
        where TPart : CollectionValue
    {
        var options = collection.IsEmpty ? default : Parse(call, 3, takesType: false);
        var (part, next) = await collection.ScanAsync(
            cursor,
            options.Count == 0 ? UsualItems : (int)Math.Min(options.Count, MaxItems)
        );
        return Page(next, show(part, options));
    }

    /// <summary>As in Redis, an empty name matches a single star, and no other pattern of stars.</summary>
    public readonly bool Matches(ReadOnlySpan<byte> name) =>
        Pattern is not { Span: var pattern }
        || pattern is [(byte)'*']
        || ((!name.IsEmpty || pattern.IsEmpty) && Glob.Matches(pattern, name));
}
