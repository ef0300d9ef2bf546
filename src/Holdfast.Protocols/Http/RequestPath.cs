using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Holdfast.Protocols.Http;

/// <summary>
/// A request's target, percent-decoded once from the bytes the client sent.
/// </summary>
/// <remarks>
/// <c>Request.Path</c> is not used: it maps <c>a%252Fb</c> and <c>a%2Fb</c> to one string and resolves dots, so a user could get the
/// session of another user. The decoded bytes are in a rented buffer until <see cref="Return"/>.
/// </remarks>
public readonly struct RequestPath(byte[] buffer, int length, bool isMalformed, bool hasQuery, int baseLength = 0)
{
    /// <summary>
    /// True if there is no path, a bad escape, invalid UTF-8, or a NUL, which only the service's internal keys have. <see cref="Path"/> is
    /// then not decoded.
    /// </summary>
    public bool IsMalformed => isMalformed;

    /// <summary>A question mark with something behind it.</summary>
    public bool HasQuery => hasQuery;

    /// <summary>The decoded path, valid UTF-8 unless <see cref="IsMalformed"/>.</summary>
    public ReadOnlyMemory<byte> Path => buffer.AsMemory(0, length);

    /// <summary>The base URI.</summary>
    public ReadOnlyMemory<byte> Base => buffer.AsMemory(0, baseLength);

    /// <summary>What follows the base URI: a session's key, if it is one segment.</summary>
    public ReadOnlyMemory<byte> Key => buffer.AsMemory(baseLength, length - baseLength);

    /// <summary>The same path, which starts with a base URI of this length. Uses the same buffer.</summary>
    public RequestPath Under(int baseLength) => new(buffer, length, isMalformed, hasQuery, baseLength);

    /// <summary>Returns the buffer to the pool. Do not use the path or its keys afterwards.</summary>
    public void Return() => ArrayPool<byte>.Shared.Return(buffer);

    public static RequestPath Decode(string rawTarget)
    {
        ReadOnlySpan<char> path = PathOf(rawTarget);
        var hasQuery = false;
        var question = path.IndexOf('?');
        if (question >= 0)
        {
            hasQuery = question < path.Length - 1;
            path = path[..question];
        }

        var buffer = ArrayPool<byte>.Shared.Rent(Math.Max(path.Length, 1));
        if (path.StartsWith('/') && TryDecode(path, buffer, out var length))
        {
            return new RequestPath(buffer, length, isMalformed: false, hasQuery);
        }

        // Kestrel lets only ASCII through; anything else would become a question mark here, in an error text.
        return new RequestPath(buffer, Encoding.ASCII.GetBytes(path, buffer), isMalformed: true, hasQuery);
    }

    /// <summary>The path and query of an origin-form or absolute-form target; the target itself of any other form.</summary>
    private static ReadOnlySpan<char> PathOf(string rawTarget)
    {
        ReadOnlySpan<char> target = rawTarget;
        if (target.StartsWith('/'))
        {
            return target;
        }

        var scheme = target.IndexOf("://", StringComparison.Ordinal);
        if (scheme <= 0)
        {
            return target; // "*", or the authority of a CONNECT
        }

        var authority = target[(scheme + 3)..];
        var end = authority.IndexOfAny('/', '?');
        return end < 0 ? "/" : authority[end..];
    }

    private static bool TryDecode(ReadOnlySpan<char> path, Span<byte> decoded, out int length)
    {
        length = 0;
        var sawNonAscii = false;
        while (true)
        {
            var percent = path.IndexOf('%');
            var plain = percent < 0 ? path : path[..percent];
            if (Ascii.FromUtf16(plain, decoded[length..], out var written) != OperationStatus.Done)
            {
                return false;
            }

            length += written;
            if (percent < 0)
            {
                return !sawNonAscii || Utf8.IsValid(decoded[..length]);
            }

            if (path.Length < percent + 3
                || Convert.FromHexString(path.Slice(percent + 1, 2), decoded[length..], out _, out _) != OperationStatus.Done
                || decoded[length] == 0)
            {
                return false;
            }

            sawNonAscii |= decoded[length++] >= 0x80;
            path = path[(percent + 3)..];
        }
    }
}
