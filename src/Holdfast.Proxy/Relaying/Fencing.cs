using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>Keeps the writes of a client's lost link from taking effect after its later ones.</summary>
/// <remarks>
/// The next link first raises the fence of the lost one. If the storage orders writes by timestamps, each attempt also gets a window of
/// timestamps. A repeat's window begins after the lost attempt's window. So the storage keeps the repeat, even if a clock is wrong.
/// <para>
/// While a move forwards the writes, nobody can raise the fence. So an instance also checks whether the proxy has closed the link, and then
/// stops at the first write that is not a delete.
/// </para>
/// </remarks>
internal sealed class Fencing
{
    private const long FirstWindow = 250 * TimeSpan.MicrosecondsPerMillisecond;
    private const long LongestWindow = 16 * FirstWindow;

    /// <summary>A write takes its timestamp after the reads that it needs, and after the commands before it.</summary>
    private const int RoundTripsPerCommand = 4;

    /// <summary>A failover waits for the end of the window. So a long pipeline gets a longer window only after it has missed one.</summary>
    private const int CommandsPerWindow = 16;

    /// <summary>A repeat waits for the end of the lost window. A wrong clock adds at most this to the wait.</summary>
    private const long LongestWaitForClock = 250 * TimeSpan.MicrosecondsPerMillisecond;

    private LostLink? _lost;

    /// <summary>A full disk has refused the fence. Each burst tries the fence only once, so logouts do not wait for room.</summary>
    private bool _hadNoRoom;
    private long _window = FirstWindow;
    private long _needed;
    private long _after;
    private long _until;

    /// <summary>The client has neither read nor written a later timestamp on its earlier links.</summary>
    private long _seen;

    /// <summary>Whether <see cref="RaiseLostAsync"/> must come before the next write.</summary>
    public bool IsDue => _lost is not null && !_hadNoRoom;

    /// <summary>Whether a link has been told to write ahead of its clock. It would do so for its next client too.</summary>
    public bool HasLeftTraces { get; private set; }

    /// <summary>Raises the fence with this name, unless the instance refuses that.</summary>
    /// <exception cref="IOException">The link has ended.</exception>
    public static async Task<(bool IsRaised, bool HadNoRoom)> RaiseAsync(
        Link link,
        string name,
        CancellationToken cancellationToken
    )
    {
        var reply = await link.AskAsync(ProxyProtocol.Fence(name), cancellationToken);
        return (reply.Span[0] == '+', reply.Span.StartsWith("-OOM"u8));
    }

    /// <summary>Call this before commands that may write are added to a link.</summary>
    public void AddWindow(Link link, ProxiedInstance instance, int commands)
    {
        if (instance.Timestamp is { } now)
        {
            (_after, _seen) = (_seen - now is > 0 and < ProxyProtocol.FurthestAhead ? Math.Max(_after, _seen) : _after, 0);
            HasLeftTraces |= _after > now;
            var expected = instance.ReadLatency * RoundTripsPerCommand * Math.Min(commands, CommandsPerWindow);
            _window = Math.Clamp((long)expected.TotalMicroseconds, _window, LongestWindow);
            _until = long.CreateSaturating((Int128)Math.Max(Math.Max(now, _needed), _after) + _window);
            link.AddOwn(ProxyProtocol.Window(_after, _until));
            _after += _after > 0 ? Math.Min(commands, _until - _after) : 0;
        }
    }

    /// <summary>Notes the timestamp of the instance that the client leaves. Its next write must be later, even on a slower clock.</summary>
    public void NoteLeft(ProxiedInstance instance) => _seen = Math.Max(_seen, instance.Timestamp ?? 0);

    /// <summary>Notes that a write has missed its window. A slow storage or a jump of the clock must not fail each attempt.</summary>
    public void NoteLate(long needed) => (_needed, _window) = (needed, Math.Min(2 * _window, LongestWindow));

    /// <summary>Notes a link on which writes may be under way. Returns false if nothing can stop them.</summary>
    public bool TryNoteLost(Link link, bool hasFence)
    {
        // After a goodbye, the instance still runs, and its commit may still arrive.
        _lost = hasFence ? new(link.Name, _until, _window, HasDied: link.WasClosed && link.Goodbye is null) : null;
        _hadNoRoom = false;
        return hasFence || link.WasClosed;
    }

    /// <summary>Raises the fence of the lost link, and reads its receipt.</summary>
    /// <returns>Whether its writes may be repeated, and how long the next write must wait for the end of its window.</returns>
    /// <exception cref="IOException">The new link has ended.</exception>
    public async Task<(bool MayRepeat, TimeSpan Wait)> RaiseLostAsync(
        Link link,
        ProxiedInstance instance,
        Receipts receipts,
        CancellationToken cancellationToken
    )
    {
        var lost = _lost!;
        if (!instance.CanFence)
        {
            _lost = null;
            return (lost.HasDied, TimeSpan.Zero);
        }

        (var isRaised, _hadNoRoom) = await RaiseAsync(link, lost.Name, cancellationToken);
        if (isRaised && instance.HasReceipts)
        {
            await receipts.ReadAsync(lost.Name, link, cancellationToken);
        }

        (_lost, _after) = (_hadNoRoom ? lost : null, Math.Max(_after, lost.Until));

        // A timestamp in the future would hide the next writes of other instances.
        var ahead = lost.Until - instance.Timestamp ?? 0;
        return (isRaised, TimeSpan.FromMicroseconds(Math.Clamp(ahead, 0, lost.Window + LongestWaitForClock)));
    }

    /// <summary>Returns the name of a fence that is still due, once. The client may never write again, so someone else must raise it too.</summary>
    public string? Abandon()
    {
        var name = _lost is { IsAbandoned: false } ? _lost.Name : null;
        _lost = name is null ? _lost : _lost! with { IsAbandoned = true };
        return name;
    }

    /// <summary>Call this when all commands have their replies.</summary>
    public void EndBurst() => (_window, _needed, _after, _hadNoRoom) = (FirstWindow, 0, 0, false);

    /// <param name="Until">The last timestamp that the link may use; 0 if the storage has no timestamps.</param>
    /// <param name="Window">The length of that window.</param>
    private sealed record LostLink(string Name, long Until, long Window, bool HasDied, bool IsAbandoned = false);
}
