using Holdfast.Move;
using Holdfast.Storage;

namespace Holdfast.Admin;

/// <summary>Begins, finishes or abandons a move, and answers with its state. A step goes on even if its caller leaves.</summary>
internal sealed class MoveEndpoints(Mover mover)
{
    public Task<MoveView> MoveOutAsync(MoveOutRequest request) =>
        RefuseFailureAsync(() => DescribeAfterAsync(mover.MoveOutAsync(request.Url, request.Replace, CancellationToken.None)));

    public Task<MoveView> FinishAsync(HttpRequest request)
    {
        var isForced = request.QueryString.Value == AdminApi.ForceQuery;
        return RefuseFailureAsync(() => DescribeAfterAsync(mover.FinishAsync(isForced, CancellationToken.None)));
    }

    /// <summary>Its answer tells what became of the move, which the state afterwards no longer does.</summary>
    public Task<MoveView> AbandonAsync() => RefuseFailureAsync(() => mover.AbandonAsync(CancellationToken.None));

    private async Task<MoveView> DescribeAfterAsync(Task step)
    {
        await step;
        return mover.Describe();
    }

    private static async Task<MoveView> RefuseFailureAsync(Func<Task<MoveView>> step)
    {
        try
        {
            return await step();
        }
        catch (StoreFailedException failure)
        {
            throw AdminException.Conflict($"{failure.Message}.");
        }
    }
}

/// <param name="Url">The address of the Redis.</param>
/// <param name="Replace">The option <c>--replace</c>.</param>
internal sealed record MoveOutRequest(string Url, bool Replace = false);
