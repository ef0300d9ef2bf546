using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;
using Holdfast.Embedded;
using Holdfast.Health;
using Holdfast.Http;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>POST /admin/backup on the Unix socket: copies the running store to a folder, and answers when the backup is complete.</summary>
internal sealed class BackupEndpoint(TimeProvider time)
{
    public const string Path = "/admin/backup";

    private int _running;

    public static AdminEndpoint Create(TimeProvider time) => new("POST", Path, new BackupEndpoint(time).HandleAsync);

    private async Task HandleAsync(HttpContext context, ISessionStore store)
    {
        if (store is not EmbeddedSessionStore embedded)
        {
            await AdminHttp.RefuseAsync(context, new("Not implemented", StatusCodes.Status501NotImplemented, "Only the embedded store is backed up this way."));
        }
        else if (await AdminHttp.ReadAsync(context, AdminJson.Default.BackupRequest, """{"directory": "/an/absolute/path"}""") is { } request)
        {
            await (request.Directory is not { } directory || !System.IO.Path.IsPathFullyQualified(directory) || directory.Contains('\0')
                    ? AdminHttp.RefuseAsync(context, AdminError.BadRequest("'directory' must be an absolute path on the server's machine."))
                : Interlocked.Exchange(ref _running, 1) != 0
                    ? AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, "A backup is running already; one at a time."))
                : BackUpAsync(context, embedded, request));
        }
    }

    private async Task BackUpAsync(HttpContext context, EmbeddedSessionStore store, BackupRequest request)
    {
        try
        {
            await store.BackupAsync(System.IO.Path.GetFullPath(request.Directory), new Progress<BackupProgress>(), context.RequestAborted);
            var now = Encoding.UTF8.GetBytes(time.GetUtcNow().ToString("O", CultureInfo.InvariantCulture));
            _ = await store.SetAsync(InternalKeys.LastBackup, new ReadOnlySequence<byte>(now), default, CancellationToken.None); // only for 'holdfast status'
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
