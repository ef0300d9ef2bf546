using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>
/// POST /admin/backup on the Unix socket: copies the running store to a folder, and answers when the backup is complete. A client that
/// accepts <see cref="BackupLine.MediaType"/> gets lines with the progress meanwhile.
/// </summary>
internal sealed class BackupEndpoint(IEngine engine)
{
    public const string Path = "/admin/backup";

    private static readonly TimeSpan s_progressInterval = TimeSpan.FromMilliseconds(200);

    public static AdminEndpoint Create(IEngine engine) => new("POST", Path, new BackupEndpoint(engine).HandleAsync);

    private async Task HandleAsync(HttpContext context)
    {
        if (engine.Capabilities.Backup is not { } backup)
        {
            await AdminHttp.RefuseAsync(context, AdminError.NotImplemented($"Only the embedded store is backed up this way. {engine.BackupAdvice}"));
        }
        else if (await AdminHttp.ReadAsync(context, AdminJson.Default.BackupRequest, """{"directory": "/an/absolute/path"}""") is { } request)
        {
            await (request.Directory is not { } directory || !System.IO.Path.IsPathFullyQualified(directory) || directory.Contains('\0')
                    ? AdminHttp.RefuseAsync(context, AdminError.BadRequest("'directory' must be an absolute path on the server's machine."))
                : BackUpAsync(context, backup, request));
        }
    }

    private static async Task BackUpAsync(HttpContext context, IBackup backup, BackupRequest request)
    {
        try
        {
            CopyProgress? latest = null;
            var copy = backup.TryBackUpAsync(
                System.IO.Path.GetFullPath(request.Directory), progress => Volatile.Write(ref latest, progress), context.RequestAborted);
            if (context.Request.Headers.Accept.ToString().Contains(BackupLine.MediaType, StringComparison.OrdinalIgnoreCase))
            {
                await SendProgressAsync(context, copy, () => Volatile.Read(ref latest));
            }

            if (!await copy)
            {
                await AdminHttp.RefuseAsync(context, new("Conflict", StatusCodes.Status409Conflict, "A backup is running already; one at a time."));
            }
            else if (context.Response.HasStarted)
            {
                await SendAsync(context, new(Directory: request.Directory, Note: backup.Note));
            }
            else
            {
                await AdminHttp.AnswerAsync(context, request with { Note = backup.Note }, AdminJson.Default.BackupRequest);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await (context.Response.HasStarted
                ? SendAsync(context, new(Error: failure.Message))
                : AdminHttp.RefuseAsync(context, new("Unprocessable", StatusCodes.Status422UnprocessableEntity, failure.Message)));
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            if (!context.Response.HasStarted)
            {
                context.Response.StatusCode = RequestMetrics.ClientGone;
            }
        }
    }

    /// <summary>Sends the latest progress until the copy has ended. A client that reads slowly does not slow the copy down.</summary>
    private static async Task SendProgressAsync(HttpContext context, Task copy, Func<CopyProgress?> readLatest)
    {
        CopyProgress? sent = null;
        while (!context.RequestAborted.IsCancellationRequested)
        {
            var hasEnded = copy.IsCompleted;
            if (readLatest() is { } progress && progress != sent)
            {
                sent = progress;
                await SendAsync(context, new(progress));
            }

            if (hasEnded)
            {
                return;
            }

            await Task.WhenAny(copy, Task.Delay(s_progressInterval, TimeProvider.System, context.RequestAborted));
        }
    }

    /// <summary>Does not throw if the client is gone: the request must last until the copy has removed its files.</summary>
    private static async Task SendAsync(HttpContext context, BackupLine line)
    {
        if (!context.Response.HasStarted)
        {
            context.Response.ContentType = BackupLine.MediaType;
        }

        await context.Response.WriteAsync($"{JsonSerializer.Serialize(line, BackupLineJson.Default.BackupLine)}\n", CancellationToken.None);
    }
}

/// <summary>The request for a backup, and the answer when it is complete.</summary>
/// <param name="Directory">An absolute path on the server.</param>
/// <param name="Note">In the answer, if a restore needs more than the backup.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record BackupRequest([property: JsonRequired] string Directory, string? Note = null);
