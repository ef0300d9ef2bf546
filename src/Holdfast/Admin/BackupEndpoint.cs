using System.Text.Json.Serialization;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Http;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>POST /admin/backup on the Unix socket: copies the running store to a folder, and answers when the backup is complete.</summary>
internal sealed class BackupEndpoint(IEngine engine)
{
    public const string Path = "/admin/backup";

    private int _running;

    public static AdminEndpoint Create(IEngine engine) => new("POST", Path, new BackupEndpoint(engine).HandleAsync);

    private async Task HandleAsync(HttpContext context)
    {
        if (engine.GetFeature<IBackup>() is not { } backup)
        {
            await AdminHttp.RefuseAsync(context, AdminError.NotImplemented($"Only the embedded store is backed up this way. {engine.BackupAdvice}"));
        }
        else if (await AdminHttp.ReadAsync(context, AdminJson.Default.BackupRequest, """{"directory": "/an/absolute/path"}""") is { } request)
        {
            await (request.Directory is not { } directory || !System.IO.Path.IsPathFullyQualified(directory) || directory.Contains('\0')
                    ? AdminHttp.RefuseAsync(context, AdminError.BadRequest("'directory' must be an absolute path on the server's machine."))
                : Interlocked.Exchange(ref _running, 1) != 0
                    ? AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, "A backup is running already; one at a time."))
                : BackUpAsync(context, backup, request));
        }
    }

    private async Task BackUpAsync(HttpContext context, IBackup backup, BackupRequest request)
    {
        try
        {
            await backup.BackUpAsync(System.IO.Path.GetFullPath(request.Directory), context.RequestAborted);
            await AdminHttp.AnswerAsync(context, request, AdminJson.Default.BackupRequest);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await AdminHttp.RefuseAsync(context, new("Unprocessable", StatusCodes.Status422UnprocessableEntity, failure.Message));
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            context.Response.StatusCode = RequestMetrics.ClientGone;
        }
        finally
        {
            Volatile.Write(ref _running, 0);
        }
    }
}

/// <summary>The request for a backup, and the answer when it is complete.</summary>
/// <param name="Directory">An absolute path on the server.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record BackupRequest([property: JsonRequired] string Directory);
