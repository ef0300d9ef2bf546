using System.Collections.Concurrent;
using System.Text;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Counts the error replies by their first word, for <c>INFO</c>. Thread-safe.</summary>
public sealed class ErrorCounts
{
    private const string OtherCode = "ERR";

    /// <summary>A script can make up any code. These limits bound the memory, and keep its text out of <c>INFO</c>.</summary>
    private const int MostCodes = 128;
    private const int LongestCode = 16;

    private readonly ConcurrentDictionary<string, long> _counts = [];

    public IEnumerable<KeyValuePair<string, long>> ByCode => _counts.ToArray().OrderBy(one => one.Key, StringComparer.Ordinal);

    /// <summary>Does nothing for a reply that is no error.</summary>
    public void Count(in Reply reply)
    {
        if (reply.Kind != ReplyKind.Error)
        {
            return;
        }

        var text = reply.Bytes.Span;
        var word = text.IndexOf((byte)' ') is >= 0 and var end ? text[..end] : text;
        var isCode = word.Length is > 0 and <= LongestCode && !word.ContainsAnyExceptInRange((byte)'A', (byte)'Z');
        var code = isCode ? Encoding.ASCII.GetString(word) : OtherCode;
        _counts.AddOrUpdate(_counts.ContainsKey(code) || _counts.Count < MostCodes ? code : OtherCode, 1, (_, count) =>
            count + 1
        );
    }
}
