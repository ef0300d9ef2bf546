namespace Holdfast.Storage;

/// <summary>Turns a failure into a <see cref="StoreFailedException"/>. A missing entry or a failed condition is no failure.</summary>
public static class StoreFailures
{
    public static void ThrowIfFailed(this WriteResult result)
    {
        if (result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace)
        {
            throw StoreFailedException.Of(result);
        }
    }

    /// <summary>Returns false for a missing entry or a failed condition.</summary>
    public static bool IsOkOrThrow(this WriteResult result)
    {
        result.ThrowIfFailed();
        return result.Status == StoreStatus.Ok;
    }
}
