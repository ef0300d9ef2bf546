using System.Text.Json.Serialization;
using Holdfast.Naming;
using Holdfast.Protocols.Http;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Admin;

/// <summary>POST /admin/sessions/expire-unlisted on the Unix socket gives a TTL to the keys that have neither one nor a stored name.</summary>
internal static partial class ExpireUnlistedEndpoint
{
    public const string Path = "/admin/sessions/expire-unlisted";

    /// <param name="readStore">During a move out, the store that is being left. Its keys without a TTL hold the move up.</param>
    public static AdminEndpoint Create(SessionService service, Func<Capabilities> readStore, NameUpkeep? names) =>
        new("POST", Path, context => HandleAsync(context, service, readStore(), names));

    private static async Task HandleAsync(HttpContext context, SessionService service, Capabilities store, NameUpkeep? names)
    {
        if (
            await AdminHttp.ReadAsync(context, AdminJson.Default.ExpireUnlistedRequest, """{"seconds": 86400}""")
            is not { } request
        )
        {
            return;
        }

        if (FindObstacle(request, store, service.DatabaseCount, names?.Phase) is { } obstacle)
        {
            await AdminHttp.RefuseAsync(context, obstacle);
            return;
        }

        var (keys, endsAtMs) = (0L, new SessionTtl(request.Seconds).EndFrom(service.Store.NowMs));
        var result = await KeyWalk.RunAsync(store, request.Database, VisitAsync, CancellationToken.None);
        if (!request.Preview)
        {
            service.Keyspace?.Forget();
            service.Logger.UnlistedExpire(request.Seconds, keys);
        }

        await (
            result.Status == StoreStatus.Ok
                ? AdminHttp.AnswerAsync(context, new ExpireUnlistedAnswer(keys), AdminJson.Default.ExpireUnlistedAnswer)
                : AdminHttp.RefuseAsync(
                    context,
                    SessionsEndpoints.StorageFailed(
                        $"The storage failed ({result.Reason}), so keys without a TTL may be left. Run the command again."
                    )
                )
        );

        async Task<WriteResult> VisitAsync(KeyPage page)
        {
            var entries = page.UnlistedWithoutTtl ?? [];
            var (written, changed) = request.Preview
                ? (WriteResult.Ok, entries.Count)
                : await store.KeyNames!.ExpireAsync(entries, endsAtMs, CancellationToken.None);
            keys += changed;
            return written;
        }
    }

    private static AdminError? FindObstacle(
        ExpireUnlistedRequest request,
        Capabilities store,
        int databaseCount,
        SecretPhase? phase
    ) =>
        request switch
        {
            { Seconds: < 1 or > SessionTtl.MaxSeconds } => AdminError.BadRequest(
                $"The TTL must be from 1 to {SessionTtl.MaxSeconds} seconds."
            ),
            { Database: { } one } when one < 0 || one >= databaseCount => AdminError.BadRequest(
                $"The database must be a number from 0 to {databaseCount - 1}."
            ),
            _ when store.KeyNames is null => new(
                "Conflict",
                StatusCodes.Status409Conflict,
                "This storage cannot search for unlisted keys now, and none was changed. If a move is under way, finish it first."
            ),
            _ when phase == SecretPhase.Disputed => new(
                "Conflict",
                StatusCodes.Status409Conflict,
                "Another instance has another listing key, so all its keys look unlisted here. None was changed. Give all instances the same file."
            ),
            _ => null,
        };

    [LoggerMessage(862, LogLevel.Warning, "An operator gave a TTL of {Seconds} s to {Keys} unlisted keys that had none")]
    private static partial void UnlistedExpire(this ILogger logger, int seconds, long keys);
}

/// <param name="Database">Null for all.</param>
/// <param name="Preview">True only to count the keys.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record ExpireUnlistedRequest(int Seconds, int? Database = null, bool Preview = false);

internal sealed record ExpireUnlistedAnswer(long Keys);
