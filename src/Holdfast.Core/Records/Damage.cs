using Holdfast.Storage;

namespace Holdfast.Records;

/// <summary>A store fails a whole read if one entry is damaged. This class still reads the intact entries.</summary>
public static class Damage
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
