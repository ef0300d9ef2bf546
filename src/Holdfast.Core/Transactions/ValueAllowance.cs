using Holdfast.Limiting;

namespace Holdfast.Transactions;

/// <summary>Counts the values of a read of several keys in the budget, while the store collects them. Thread-safe.</summary>
/// <param name="wanted">For each key, whether its value is needed.</param>
internal sealed class ValueAllowance(BufferBudget budget, List<bool> wanted, int maxValueBytes) : IDisposable
{
    private readonly Lock _lock = new();

    /// <summary>What each key has added to the bytes. A store that begins its read again asks again.</summary>
    private readonly int[] _lengths = new int[wanted.Count];
    private long _bytes;
    private long _reserved;
    private bool _isClosed;

    /// <summary>The size of all wanted values, including those that had no room.</summary>
    public long WantedBytes => Volatile.Read(ref _bytes);

    /// <summary>Whether a wanted value has had no room.</summary>
    public bool HasRefused { get; private set; }

    /// <inheritdoc cref="Storage.WantsValue"/>
    public bool TryKeep(int index, int length)
    {
        lock (_lock)
        {
            if (!wanted[index] || length > maxValueBytes)
            {
                return false;
            }

            _bytes += length - _lengths[index];
            _lengths[index] = length;
            HasRefused = HasRefused || _isClosed || !budget.TryCover(ref _reserved, _bytes);
            return !HasRefused;
        }
    }

    /// <summary>A store may still ask after a timeout. It then keeps nothing.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            budget.Release(_reserved);
            (_reserved, _isClosed) = (0, true);
        }
    }
}
