using Xunit;

namespace Holdfast.Acceptance.History;

/// <summary>
/// One writer at a time sends data before its pointer, and creates a new hash before it deletes the old one. No reader and no kill shows another
/// order. After a lost reply the writer takes new keys, because the old ones may still change.
/// </summary>
internal sealed class OrderedPipelines : IWorkload
{
    private int _isWriting;
    private int _generation;
    private int _number;

    public Task BeginAsync(HistoryClient client) => CreateAsync(client, 0);

    public async Task StepAsync(HistoryClient client)
    {
        if (Interlocked.Exchange(ref _isWriting, 1) == 1)
        {
            await ReadAsync(client, Volatile.Read(ref _generation));
            return;
        }

        var (keys, number) = (_generation, ++_number);
        var replies = await client.TryAsync(
            $"SET data{keys} {number}",
            $"SET pointer{keys} {number}",
            $"HSET hash{keys}-{number % 2} f v",
            $"DEL hash{keys}-{1 - (number % 2)}"
        );
        if (replies is null)
        {
            await CreateAsync(client, keys + 1);
        }

        Volatile.Write(ref _isWriting, 0);
    }

    public async Task CheckAsync(HistoryClient client)
    {
        for (var keys = 0; keys <= _generation; keys++)
        {
            await ReadAsync(client, keys);
        }
    }

    private static async Task ReadAsync(HistoryClient client, int keys)
    {
        var replies = await client.AskAsync($"GET pointer{keys}", $"GET data{keys}", $"EXISTS hash{keys}-0 missing hash{keys}-1");
        Assert.InRange(HistoryClient.NumberIn(replies[0]), 0, HistoryClient.NumberIn(replies[1]));
        Assert.NotEqual(":0", replies[2]);
    }

    /// <summary>An attempt whose reply was lost may take effect later. It then creates only what is missing.</summary>
    private async Task CreateAsync(HistoryClient client, int keys)
    {
        await client.AskAsync($"SET data{keys} 0 NX", $"SET pointer{keys} 0 NX", $"HSET hash{keys}-0 f v");
        Volatile.Write(ref _generation, keys);
    }
}
