namespace Holdfast.Transactions.Requests;

/// <summary>Helps a request that keeps losing against other instances. The runner's own locks reach only this process.</summary>
public interface IArbiter
{
    /// <summary>The request has lost although it holds the local lock.</summary>
    void NoteLost();

    /// <exception cref="AttemptException">A call of the store has failed.</exception>
    ValueTask BeforeAttemptAsync();

    /// <summary>The request gives up its local lock. This must not wait for the store.</summary>
    void Release();
}
