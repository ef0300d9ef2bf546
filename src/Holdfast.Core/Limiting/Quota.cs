namespace Holdfast.Limiting;

/// <summary>A number of places for which nobody waits. Thread-safe.</summary>
internal sealed class Quota(int places)
{
    private int _taken;

    public bool TryTake()
    {
        if (Interlocked.Increment(ref _taken) <= places)
        {
            return true;
        }

        Release();
        return false;
    }

    public void Release() => Interlocked.Decrement(ref _taken);
}
