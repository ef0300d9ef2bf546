using System.Runtime.InteropServices;
using Holdfast.Operations;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Proxying;

namespace Holdfast.Proxy.Relaying;

/// <summary>The commands of one client that have arrived together, and have no reply yet.</summary>
internal sealed class Burst
{
    private readonly List<Request> _requests = [];
    private int _answered;

    public ReadOnlySpan<Request> Pending => CollectionsMarshal.AsSpan(_requests)[_answered..];

    public bool IsEmpty => _answered == _requests.Count;

    public bool IsFull => _requests.Count == Receipt.MaxReplies;

    public Request First => _requests[_answered];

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

    /// <summary>Whether the pending commands write, and all of their writes are plain deletes.</summary>
    public bool OnlyDeletes
    {
        get
        {
            var deletes = false;
            foreach (var request in Pending)
            {
                if (request is { MayWrite: true } and not { Name.Length: > 0, Operation: Operation.Delete })
                {
                    return false;
                }

                deletes |= request.MayWrite;
            }

            return deletes;
        }
    }

    /// <summary>Whether this burst or an earlier one has had a command about subscriptions.</summary>
    public bool UsesSubscriptions { get; private set; }

    public void Add(Request request)
    {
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
