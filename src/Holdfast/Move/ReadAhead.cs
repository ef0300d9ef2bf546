namespace Holdfast.Move;

internal static class ReadAhead
{
    /// <summary>Fetches the next part while the caller works on the present one, so that both stores work at once.</summary>
    public static async IAsyncEnumerable<T> ReadAheadAsync<T>(this IAsyncEnumerable<T> source)
    {
        await using var parts = source.GetAsyncEnumerator();
        var next = parts.MoveNextAsync().AsTask();
        try
        {
            while (await next)
            {
                var part = parts.Current;
                next = Task.Run(() => parts.MoveNextAsync().AsTask());
                yield return part;
            }
        }
        finally
        {
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
