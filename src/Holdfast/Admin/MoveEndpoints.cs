using Holdfast.Http;
using Holdfast.Move;
using Holdfast.Move.Old;

namespace Holdfast.Admin;

/// <summary>GET /admin/move tells the state of a move. Two POSTs on the Unix socket finish it or give it up, and answer the same.</summary>
internal static class MoveEndpoints
{
    public const string Path = "/admin/move";
    public const string FinishPath = "/admin/move/finish";
    public const string AbandonPath = "/admin/move/abandon";

    public static IEnumerable<AdminEndpoint> Create(Mover mover) =>
        [
            new("GET", Path, context => AnswerAsync(context, mover, _ => Task.CompletedTask)),
            new("POST", FinishPath, context => AnswerAsync(context, mover, mover.FinishAsync)),
            new("POST", AbandonPath, context => AnswerAsync(context, mover, mover.AbandonAsync)),
        ];

    /// <summary>A step goes on even if its caller leaves.</summary>
    private static async Task AnswerAsync(HttpContext context, Mover mover, Func<CancellationToken, Task> step)
    {
        try
        {
            await step(CancellationToken.None);
            await AdminHttp.AnswerAsync(context, mover.Describe(), AdminJson.Default.MoveView);
        }
        catch (StoreFailedException failure)
        {
            await AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, $"{failure.Message}."));
        }
    }
}
