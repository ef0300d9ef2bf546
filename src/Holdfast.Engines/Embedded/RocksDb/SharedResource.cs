namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>
/// Something that its owner may replace while others use it. The owner and each user hold a reference, and the last
/// <see cref="Dispose"/> releases it. Thread-safe.
/// </summary>
internal abstract class SharedResource : IDisposable
{
    private int _references = 1;

    /// <summary>False when it has been released; true obliges the caller to <see cref="Dispose"/>.</summary>
    public bool TryAcquire()
    {
        int references = Volatile.Read(ref _references);
        while (references > 0)
        {
            int found = Interlocked.CompareExchange(ref _references, references + 1, references);
            if (found == references)
            {
                return true;
            }

            references = found;
        }

        return false;
    }

    public void Dispose()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            Release();
        }
    }

    protected abstract void Release();
}
