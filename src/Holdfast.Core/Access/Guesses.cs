using System.Net;
using System.Net.Sockets;

namespace Holdfast.Access;

/// <summary>Says how long the answer to a password waits, so that guessing is slow. It refuses nobody. Thread-safe.</summary>
/// <remarks>
/// If only wrong passwords waited, a guesser would take each silence for a no, and go on. So the right password waits too, behind
/// the wrong ones of its address. That must not slow the site, which can share its address with a guesser. So it ends for an
/// address once that has logged in.
/// <para>
/// Blocking an address would let a guesser behind the site's proxy lock the site out after a restart. With one rate for all
/// addresses, any guesser could slow the site. Longer waits would fill <c>limits.max_connections</c>. The proxy sends the logins
/// of a pipeline one at a time, so that their waits do not add up to a hang.
/// </para>
/// </remarks>
internal sealed class Guesses
{
    public const int MaxAddresses = 4096;

    /// <summary>What a wrong password costs. A proxy takes an instance that is silent for 250 ms for one that hangs.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);

    private static readonly IPAddress s_unixSocket = IPAddress.None;
    private static readonly IPAddress s_allOthers = IPAddress.Any;

    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, TimeSpan> _trustedSince = [];
    private readonly Dictionary<IPAddress, TimeSpan> _busyUntil = [];
    private TimeSpan _nextSweep;

    /// <summary>Notes an attempt, and returns how long its answer must wait.</summary>
    /// <param name="client">Null on a Unix socket.</param>
    /// <param name="now">By a clock that never goes back.</param>
    public TimeSpan Note(IPAddress? client, bool isRight, TimeSpan now)
    {
        var address = OwnerOf(client);
        var cost = isRight ? TimeSpan.Zero : Step;
        lock (_lock)
        {
            if (_trustedSince.TryGetValue(address, out var since) && since <= now)
            {
                return cost;
            }

            var wait = Enqueue(address, cost, now);
            if (isRight)
            {
                Trust(address, now + wait);
            }

            return wait;
        }
    }

    /// <summary>One machine can use all addresses of its IPv6 network.</summary>
    private static IPAddress OwnerOf(IPAddress? client) =>
        client switch
        {
            null => s_unixSocket,
            { IsIPv4MappedToIPv6: true } => client.MapToIPv4(),
            { AddressFamily: AddressFamily.InterNetworkV6 } => new([.. client.GetAddressBytes()[..8], .. new byte[8]]),
            _ => client,
        };

    private TimeSpan Enqueue(IPAddress address, TimeSpan cost, TimeSpan now)
    {
        Sweep(now);
        var queue = _busyUntil.Count < MaxAddresses || _busyUntil.ContainsKey(address) ? address : s_allOthers;
        var ahead = _busyUntil.TryGetValue(queue, out var until) && until > now ? until - now : TimeSpan.Zero;
        var wait = ahead + cost < LongestWait ? ahead + cost : LongestWait;
        _busyUntil[queue] = now + wait;
        return wait;
    }

    private void Sweep(TimeSpan now)
    {
        if (now >= _nextSweep)
        {
            _nextSweep = now + LongestWait;
            _busyUntil.Where(queue => queue.Value <= now).ToList().ForEach(queue => _busyUntil.Remove(queue.Key));
        }
    }

    /// <summary>Only holders of the password can fill this table, and a forgotten address waits once at most.</summary>
    private void Trust(IPAddress address, TimeSpan since)
    {
        if (_trustedSince.Count == MaxAddresses)
        {
            _trustedSince.Clear();
        }

        _trustedSince.TryAdd(address, since);
    }
}
