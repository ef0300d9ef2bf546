using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Proxying;

namespace Holdfast.Proxy.Relaying;

/// <summary>The commands of one client that have arrived together, and have no reply yet.</summary>
public sealed class Burst
{
    private const int LibraryBytes = 32;

    private readonly List<RelayedCommand> _requests = [];
    private int _answered;

    public ReadOnlySpan<RelayedCommand> Pending => CollectionsMarshal.AsSpan(_requests)[_answered..];

    public bool IsEmpty => _answered == _requests.Count;

    public bool IsFull => _requests.Count == Receipt.MaxReplies;

    public RelayedCommand First => _requests[_answered];

    /// <summary>The timestamp from which their shared wait counts. Usually the last of them has arrived then.</summary>
    public long ArrivedAt { get; set; }

    /// <summary>The strictest rule of the pending commands, each by itself.</summary>
    public Repeat Repeat
    {
        get
        {
            var strictest = Repeat.Freely;
            foreach (var request in Pending)
            {
                strictest = request.Repeat > strictest ? request.Repeat : strictest;
            }

            return strictest;
        }
    }

    /// <summary>Whether this burst or an earlier one has had a command about subscriptions.</summary>
    public bool UsesSubscriptions { get; private set; }

    /// <summary>The start of the last name in a <c>CLIENT SETINFO LIB-NAME</c>. It is also known if that command gets no reply.</summary>
    public string? SentLibrary { get; private set; }

    public void Add(RelayedCommand request)
    {
        if (request is { Name: "CLIENT", Arguments: { Count: 4 } words } && words.Is(1, "SETINFO"u8) && words.Is(2, "LIB-NAME"u8))
        {
            SentLibrary = Encoding.Latin1.GetString(words[3].Span[..Math.Min(words[3].Length, LibraryBytes)]);
        }

        _requests.Add(request);
        UsesSubscriptions |= request.Command?.Has(Traits.Subscribes) is true;
    }

    /// <summary>Drops the first command, which has got its reply.</summary>
    public void Advance() => _answered++;

    public void Clear()
    {
        _requests.Clear();
        _answered = 0;
    }
}
