using Holdfast.Access;
using Holdfast.Operations;

namespace Holdfast.Protocols.Redis.Proxies;

/// <summary>Limits the fences of callers that cannot store a value: the disk is full, or they may only delete. Thread-safe.</summary>
/// <remarks>A proxy needs such a fence to repeat a logout. Without a limit, fences could use up the space that is reserved for logouts.</remarks>
public sealed class FenceQuota(TimeProvider time)
{
    private const int PerDay = 1000;

    private readonly Dictionary<string, int> _usedByCaller = [];
    private long _dayBegan = time.GetTimestamp();

    /// <summary>Stores a fence if the caller's quota allows it. A fence that could not be stored does not count.</summary>
    /// <param name="caller">Null if the server has no logins.</param>
    /// <exception cref="OperationException">The quota is used up.</exception>
    public async ValueTask<Outcome> StoreAsync(Caller? caller, Func<ValueTask<Outcome>> store)
    {
        if (!TryAdd(caller, 1))
        {
            throw OperationException.Beyond(
                $"a caller may store {PerDay} fences a day on a full disk, or without the right to write",
                "Free some disk space. If the client is no 'holdfast proxy', revoke its token."
            );
        }

        var outcome = await store();
        if (outcome != Outcome.Done)
        {
            TryAdd(caller, -1);
        }

        return outcome;
    }

    private bool TryAdd(Caller? caller, int count)
    {
        var name = caller?.Name ?? "";
        lock (_usedByCaller)
        {
            if (time.GetElapsedTime(_dayBegan).TotalDays >= 1)
            {
                _usedByCaller.Clear();
                _dayBegan = time.GetTimestamp();
            }

            var used = _usedByCaller.GetValueOrDefault(name) + count;
            _usedByCaller[name] = Math.Clamp(used, 0, PerDay);
            return used <= PerDay;
        }
    }
}
