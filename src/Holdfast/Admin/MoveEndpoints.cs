using Holdfast.Move;
using Holdfast.Protocols.Http;
using Holdfast.Storage;

namespace Holdfast.Admin;

/// <param name="Url">The address of the Redis.</param>
/// <param name="Replace">The option <c>--replace</c>.</param>
internal sealed record MoveOutRequest(string Url, bool Replace = false);

/// <summary>GET /admin/move tells the state of a move. POSTs on the Unix socket begin, finish or abandon one, and answer the same.</summary>
internal static class MoveEndpoints
{
    public const string Path = "/admin/move";
    public const string OutPath = "/admin/move/out";
    public const string FinishPath = "/admin/move/finish";
    public const string ForceQuery = "?force=true";
    public const string AbandonPath = "/admin/move/abandon";

    public static IEnumerable<AdminEndpoint> Create(Mover mover) =>
        [
            new("GET", Path, context => AnswerAsync(context, mover, _ => Task.CompletedTask)),
            new("POST", FinishPath, context =>
                AnswerAsync(context, mover, token => mover.FinishAsync(context.Request.QueryString.Value == ForceQuery, token))
            ),
            new("POST", AbandonPath, context => AnswerAsync(context, mover.AbandonAsync)),
            new("POST", OutPath, context => MoveOutAsync(context, mover)),
        ];

    private static async Task MoveOutAsync(HttpContext context, Mover mover)
    {
        if (
            await AdminHttp.ReadAsync(context, AdminJson.Default.MoveOutRequest, """{"url": "redis://new:6379"}""") is { } request
        )
        {
            await AnswerAsync(context, mover, token => mover.MoveOutAsync(request.Url, request.Replace, token));
        }
    }

    private static Task AnswerAsync(HttpContext context, Mover mover, Func<CancellationToken, Task> step) =>
        AnswerAsync(context, async token =>
        {
            await step(token);
            return mover.Describe();
        });

    /// <summary>A step goes on even if its caller leaves.</summary>
    private static async Task AnswerAsync(HttpContext context, Func<CancellationToken, Task<MoveView>> step)
    {
        try
        {
            await AdminHttp.AnswerAsync(context, await step(CancellationToken.None), AdminJson.Default.MoveView);
        }
        catch (StoreFailedException failure)
        {
            await AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, $"{failure.Message}."));
        }
    }
}
