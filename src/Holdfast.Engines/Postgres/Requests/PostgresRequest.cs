namespace Holdfast.Engines.Postgres.Requests;

/// <summary>A call that waits for a batch. It borrows nothing from its caller, who may leave at any time.</summary>
/// <param name="keys">How many keys it has.</param>
/// <param name="bytes">How much it sends.</param>
internal abstract class PostgresRequest<TResult>(Waiting waiting, int keys, long bytes)
    : TaskCompletionSource<TResult>(
        waiting.CompletesInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously
    )
{
    public Waiting Waiting => waiting;

    public int Keys => keys;

    public long Bytes => bytes;
}
