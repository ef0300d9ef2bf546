namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>The meaning of a response, by its stream id.</summary>
internal enum ResponseKind
{
    /// <summary>It belongs to the request that was sent with this id.</summary>
    Completes,

    /// <summary>The request was given up. The response is dropped.</summary>
    Late,

    /// <summary>No request was sent with this id, so the server cannot be trusted.</summary>
    Unexpected,
}

/// <summary>
/// The stream ids of one connection. An id is used again only after its response has come: otherwise a late response could give a user the
/// session of another one.
/// </summary>
/// <remarks>
/// The id of a request that is given up is an orphan until the response comes. With <see cref="OrphansMax"/> orphans, a silent connection is
/// closed. Not thread-safe.
/// </remarks>
internal sealed class StreamIdTable<T>
    where T : class
{
    /// <summary>The same limit as in scylla-rust-driver.</summary>
    public const int OrphansMax = 256;

    /// <summary>Further ids, for the writes that must prove a quorum when reads have taken all others.</summary>
    private const int ReservedIds = 32;

    private static readonly object Orphan = new();

    private readonly object?[] _slots;
    private readonly short[] _free;
    private readonly int _reserved;
    private int _freeCount;

    /// <param name="capacity">The number of stream ids, 1 to 32,768.</param>
    /// <param name="hasReserve">Whether it has <see cref="ReservedIds"/> more.</param>
    public StreamIdTable(int capacity, bool hasReserve = false)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(capacity, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(capacity, short.MaxValue + 1);
        _reserved = hasReserve ? Math.Min(ReservedIds, short.MaxValue + 1 - capacity) : 0;
        capacity += _reserved;
        _slots = new object?[capacity];
        _free = new short[capacity];
        _freeCount = capacity;
        for (int i = 0; i < capacity; i++)
        {
            _free[i] = (short)(capacity - 1 - i);
        }
    }

    /// <summary>Requests that wait for a response.</summary>
    public int InFlight => _slots.Length - _freeCount - Orphans;

    /// <summary>Ids of requests that were given up and have no response yet.</summary>
    public int Orphans { get; private set; }

    public int Free => _freeCount;

    public bool HasManyOrphans => Orphans >= OrphansMax;

    /// <summary>False when no id is free.</summary>
    public bool TryTake(T request, out short stream, bool mayUseReserve = false)
    {
        if (_freeCount <= (mayUseReserve ? 0 : _reserved))
        {
            stream = -1;
            return false;
        }

        stream = _free[--_freeCount];
        _slots[stream] = request;
        return true;
    }

    /// <summary>The request is given up. False when its response has come already.</summary>
    public bool Abandon(short stream, T request)
    {
        if ((uint)stream >= (uint)_slots.Length || !ReferenceEquals(_slots[stream], request))
        {
            return false;
        }

        _slots[stream] = Orphan;
        Orphans++;
        return true;
    }

    /// <summary>A response has come.</summary>
    public ResponseKind Complete(short stream, out T? request)
    {
        request = null;
        if ((uint)stream >= (uint)_slots.Length || _slots[stream] is not { } occupant)
        {
            return ResponseKind.Unexpected;
        }

        _slots[stream] = null;
        _free[_freeCount++] = stream;
        if (ReferenceEquals(occupant, Orphan))
        {
            Orphans--;
            return ResponseKind.Late;
        }

        request = (T)occupant;
        return ResponseKind.Completes;
    }

    /// <summary>The connection has ended: returns the requests that still wait.</summary>
    public IEnumerable<T> Fail()
    {
        for (int i = 0; i < _slots.Length; i++)
        {
            if (_slots[i] is T request)
            {
                _slots[i] = Orphan;
                Orphans++;
                yield return request;
            }
        }
    }
}
