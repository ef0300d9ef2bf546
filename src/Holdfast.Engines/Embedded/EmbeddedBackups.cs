using System.Globalization;
using System.Text;
using Holdfast.Engines.Features;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Engines.Embedded;

/// <summary>Backs the open store up, one backup at a time, and remembers the time of the last one.</summary>
internal sealed class EmbeddedBackups(EmbeddedSessionStore store, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_turnInterval = TimeSpan.FromSeconds(1);

    private int _running;

    /// <inheritdoc cref="IBackup.TryBackUpAsync"/>
    public async Task<bool> TryBackUpAsync(string directory, Action<CopyProgress> report, CancellationToken cancellationToken)
    {
        try
        {
            return await TryCopyAsync(directory, report, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            logger.BackupFailed(directory, failure.Message);
            throw;
        }
    }

    /// <summary>Waits until no other backup is running, and makes one. The caller reports a failure.</summary>
    public async Task BackUpInTurnAsync(string directory, CancellationToken cancellationToken)
    {
        while (!await TryCopyAsync(directory, _ => { }, cancellationToken))
        {
            await Task.Delay(s_turnInterval, time, cancellationToken);
        }
    }

    public async Task<DateTimeOffset?> ReadLastAsync(CancellationToken cancellationToken)
    {
        using var value = (await store.ReadAsync(RecordFamilies.LastBackup.Key, cancellationToken)).Entry?.Value;
        var text = value is null ? null : Encoding.UTF8.GetString(value.Copy());
        DateTimeOffset? noted = DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var backup) ? backup : null;
        return noted is null || store.RestoredBackupTime > noted ? store.RestoredBackupTime : noted;
    }

    private async Task<bool> TryCopyAsync(string directory, Action<CopyProgress> report, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _running, 1) != 0)
        {
            return false;
        }

        try
        {
            await store.BackupAsync(directory, report, cancellationToken);

            // Only the status reads this entry, so a failed write does not fail the backup.
            var now = Encoding.UTF8.GetBytes(time.GetUtcNow().ToString("O", CultureInfo.InvariantCulture));
            _ = await new RecordStore(store).CommitAsync(
                [OwnRecord.Put(RecordFamilies.LastBackup.Key, now, endsAtMs: 0)],
                CancellationToken.None
            );
            return true;
        }
        finally
        {
            Volatile.Write(ref _running, 0);
        }
    }
}
