using System.Text;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Hosting;

/// <summary>
/// Makes Kestrel answer 400 to a Content-Length that has other characters than digits (RFC 9110, 8.6). By default, Kestrel also accepts
/// <c>+1</c>, which a proxy may read as another length. The encoding is the only place where Kestrel shows the bytes.
/// </summary>
internal sealed class StrictContentLength : ASCIIEncoding
{
    private static readonly StrictContentLength s_instance = new();

    /// <summary>For <c>KestrelServerOptions.RequestHeaderEncodingSelector</c>; all other headers keep Kestrel's encoding.</summary>
    public static Encoding? Select(string header) => header == HeaderNames.ContentLength ? s_instance : null;

    public override int GetChars(ReadOnlySpan<byte> bytes, Span<char> chars) =>
        base.GetChars(
            bytes.Length > chars.Length || bytes.ContainsAnyExceptInRange((byte)'0', (byte)'9') ? "invalid"u8 : bytes,
            chars
        );
}
