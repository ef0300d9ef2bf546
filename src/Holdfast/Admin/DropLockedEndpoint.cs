using System.Text.Json.Serialization;
using Holdfast.Naming;
using Holdfast.Protocols.Http;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Admin;

/// <summary>POST /admin/sessions/drop-locked on the Unix socket deletes the values whose secret no instance has.</summary>
internal static partial class DropLockedEndpoint
{
    public const string Path = "/admin/sessions/drop-locked";

    /// <param name="secrets">Null for a store that does not encrypt, and so has no such values.</param>
    /// <param name="fileProblem">What was wrong with <c>storage.secret_file</c> at the start; null for nothing.</param>
    public static AdminEndpoint Create(SessionService service, SecretUpkeep? secrets, string? fileProblem) =>
        new("POST", Path, context =>
            fileProblem is null ? HandleAsync(context, service, secrets) : RefuseAsync(context, fileProblem)
        );

    private static Task RefuseAsync(HttpContext context, string fileProblem) =>
        AdminHttp.RefuseAsync(
            context,
            new(
                "Conflict",
                StatusCodes.Status409Conflict,
                $"No key was deleted, because the secret may only be mislaid. {ValueSecrets.Setting}: {fileProblem}. "
                    + "If the secret is lost for good, put a new one there, and restart."
            )
        );

    private static async Task HandleAsync(HttpContext context, SessionService service, SecretUpkeep? secrets)
    {
        if (await AdminHttp.ReadAsync(context, AdminJson.Default.DropLockedRequest, """{"preview": true}""") is not { } request)
        {
            return;
        }

        try
        {
            var keys = secrets is null ? 0 : await secrets.DropLockedAsync(request.Preview, CancellationToken.None);
            if (!request.Preview)
            {
                service.Keyspace?.Forget();
                service.Logger.LockedDropped(keys);
            }

            await AdminHttp.AnswerAsync(context, new DropLockedAnswer(keys), AdminJson.Default.DropLockedAnswer);
        }
        catch (StoreFailedException failure)
        {
            var text = $"The storage failed ({failure.Message}), so locked keys may be left. Run the command again.";
            await AdminHttp.RefuseAsync(context, SessionsEndpoints.StorageFailed(text));
        }
    }

    [LoggerMessage(865, LogLevel.Warning, "An operator deleted {Keys} keys whose secret was lost")]
    private static partial void LockedDropped(this ILogger logger, long keys);
}

/// <param name="Preview">True only to count the keys.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record DropLockedRequest(bool Preview);

internal sealed record DropLockedAnswer(long Keys);
