using Holdfast.Sessions;

namespace Holdfast.Records;

/// <summary>One damaged entry fails a whole read. It must not hide the other entries.</summary>
internal static class Damage
{
    /// <summary>Halves the keys until each damaged entry is alone.</summary>
    /// <param name="read">Returns one result for each key.</param>
    /// <param name="substitute">Returns the result for a damaged entry.</param>
    /// <exception cref="StoreFailedException">The storage has failed for another reason.</exception>
    public static async Task<T[]> ReadAroundAsync<T>(SessionKey[] keys, Func<SessionKey[], Task<T[]>> read, Func<T> substitute)
    {
        try
        {
            return await read(keys);
        }
        catch (StoreFailedException failure) when (failure.IsDamaged)
        {
            var half = keys.Length / 2;
            return half == 0
                ? [substitute()]
                :
                [
                    .. await ReadAroundAsync(keys[..half], read, substitute),
                    .. await ReadAroundAsync(keys[half..], read, substitute),
                ];
        }
    }
}
