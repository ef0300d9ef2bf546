using Holdfast.Engines.Features;
using Holdfast.Http;

namespace Holdfast.Admin;

/// <summary>The answer to <c>holdfast sessions accept-restore</c>.</summary>
/// <param name="WasWaiting">False if the storage was being served already, so that nothing has changed.</param>
internal sealed record AcceptRestoreAnswer(bool WasWaiting);

/// <summary>POST /admin/sessions/accept-restore on the Unix socket lets all instances serve a restored storage as it is.</summary>
internal static partial class AcceptRestoreEndpoint
{
    public const string Path = "/admin/sessions/accept-restore";

    /// <param name="restored">Null for an engine that never waits for this.</param>
    public static AdminEndpoint Create(IRestoredStorage? restored, ILogger logger) => new("POST", Path, async context =>
        {
            var isWaiting = restored is { AwaitsChoice: true };
            if (isWaiting && await restored!.AcceptAsync(endsSessions: false) is { } problem)
            {
                await AdminHttp.RefuseAsync(
                    context,
                    SessionsEndpoints.StorageFailed($"The restore was not accepted: {problem}.")
                );
                return;
            }

            if (isWaiting)
            {
                logger.RestoreAccepted();
            }

            await AdminHttp.AnswerAsync(context, new AcceptRestoreAnswer(isWaiting), AdminJson.Default.AcceptRestoreAnswer);
        });

    [LoggerMessage(
        611,
        LogLevel.Warning,
        "An operator accepted a restored storage: sessions that were logged out since its backup are back"
    )]
    private static partial void RestoreAccepted(this ILogger logger);
}
