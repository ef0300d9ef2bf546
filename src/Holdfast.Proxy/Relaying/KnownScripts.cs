using System.Text;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Proxy.Links;
using Holdfast.Values;

namespace Holdfast.Proxy.Relaying;

/// <summary>
/// The texts of the scripts that clients have loaded. An instance that has restarted, or another one, would answer their EVALSHA with
/// NOSCRIPT, and within a transaction no client can mend that. Thread-safe.
/// </summary>
/// <remarks>The process that has loaded a script gets EVALSHA unchanged. Only that process knows whether it has been flushed since.</remarks>
public sealed class KnownScripts
{
    private const int MaxBytes = 4 * 1024 * 1024;
    private const int OverheadBytes = 256;
    private const int DigestLength = 40;

    private readonly OrderedDictionary<string, (byte[] Text, string Process)> _texts = new(StringComparer.OrdinalIgnoreCase);
    private long _bytes;

    /// <summary>Learns from a command that an instance has answered.</summary>
    public void Note(RelayedCommand request, ReadOnlySpan<byte> reply, Link link)
    {
        var arguments = request.Arguments;
        if (request.Name is not ("SCRIPT" or "EVAL" or "EVAL_RO") || reply[0] == '-')
        {
            return;
        }

        if (request.Name == "SCRIPT" && arguments.Is(1, "FLUSH"u8))
        {
            lock (_texts)
            {
                _texts.Clear();
                _bytes = 0;
            }
        }
        else if (!reply.StartsWith("+QUEUED"u8) && (request.Name != "SCRIPT" || arguments.Is(1, "LOAD"u8)))
        {
            Add(arguments[request.Name == "SCRIPT" ? 2 : 1].Span, link.Process);
        }
    }

    /// <summary>Turns EVALSHA into EVAL if the instance may not have the script. Otherwise returns null.</summary>
    public Arguments? Expand(RelayedCommand request, Link link)
    {
        if (request.Name is not ("EVALSHA" or "EVALSHA_RO") || request.Arguments[1].Length != DigestLength)
        {
            return null;
        }

        lock (_texts)
        {
            return
                _texts.TryGetValue(Encoding.Latin1.GetString(request.Arguments[1].Span), out var known)
                && known.Process != link.Process
                ? new([(request.Name == "EVALSHA" ? "EVAL"u8 : "EVAL_RO"u8).ToArray(), known.Text, .. request.Arguments.From(2)])
                : null;
        }
    }

    /// <summary>When it is full, the oldest leave. Their clients may then get NOSCRIPT, as from a Redis that has restarted.</summary>
    private void Add(ReadOnlySpan<byte> text, string process)
    {
        var digest = ScriptDigest.Of(text);
        lock (_texts)
        {
            if (_texts.TryGetValue(digest, out var known))
            {
                _texts[digest] = (known.Text, process);
                return;
            }

            _texts.Add(digest, (text.ToArray(), process));
            for (_bytes += text.Length + OverheadBytes; _bytes > MaxBytes; _texts.RemoveAt(0))
            {
                _bytes -= _texts.GetAt(0).Value.Text.Length + OverheadBytes;
            }
        }
    }
}
