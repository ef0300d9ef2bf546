namespace Holdfast.Storage;

/// <summary>
/// Finds out whether a commit in doubt took effect, or completes the commit. No commit is applied twice. Returns what the commit would
/// have returned, which can be a doubt again. The keys and values of the commit must still be valid.
/// </summary>
public delegate ValueTask<WriteResult> Resolver(CancellationToken cancellationToken);

/// <summary>Builds the results of commits that are in doubt (docs/internals/design/transactions.md).</summary>
public static class Doubts
{
    /// <summary>Whether the storage was away, so that a later attempt may succeed.</summary>
    public static bool IsOutage(this in WriteResult result) => result is { Status: StoreStatus.Unavailable, IsPermanent: false };

    /// <summary>Whether a condition of a commit has failed.</summary>
    public static bool IsConflict(this in WriteResult result) => result.Status is StoreStatus.Exists or StoreStatus.NotFound;

    /// <summary>Marks an outage as a doubt. Every other result stays as it is.</summary>
    public static WriteResult InDoubt(this in WriteResult result, Resolver resolve) =>
        result.IsOutage() ? result with { Resolve = resolve } : result;

    /// <summary>Runs the second step of a commit once the first has succeeded, now or when its doubt is resolved.</summary>
    /// <remarks>It keeps the context of its caller, because a simulation must not reach the thread pool.</remarks>
    /// <param name="second">Must be safe to repeat.</param>
    public static async ValueTask<WriteResult> ThenAsync(
        this WriteResult first,
        Resolver second,
        CancellationToken cancellationToken
    )
    {
        if (first.Resolve is { } resolve)
        {
            return first.InDoubt(async later =>
                await (await resolve(later).ConfigureAwait(true)).ThenAsync(second, later).ConfigureAwait(true)
            );
        }

        return first.Status == StoreStatus.Ok
            ? (await second(cancellationToken).ConfigureAwait(true)).InDoubt(later => first.ThenAsync(second, later))
            : first;
    }
}
