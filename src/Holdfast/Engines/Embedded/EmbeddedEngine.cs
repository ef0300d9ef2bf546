using System.Buffers;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Embedded;
using Holdfast.Embedded.Backup;
using Holdfast.Engines.Features;
using Holdfast.Health;
using Holdfast.Sessions;

namespace Holdfast.Engines.Embedded;

/// <summary>Sessions on the disk of this machine.</summary>
internal sealed class EmbeddedEngine(EmbeddedStoreOptions options, string? listingKeyFile, TimeProvider time)
    : IEngine,
        IBackup,
        IRestore,
        IFileCheck
{
    private EmbeddedSessionStore? _store;

    public string Name => "the embedded store";

    /// <summary>A read that needs the disk goes to the thread pool.</summary>
    public bool NeverBlocks => true;

    public string Target => Path.GetFullPath(options.Path);

    private EmbeddedSessionStore Store => _store ?? throw new InvalidOperationException("The store is not open.");

    public string Describe() => $"{Target} (durability: {options.Durability.ToString().ToLowerInvariant()})";

    public TFeature? GetFeature<TFeature>()
        where TFeature : class => this as TFeature ?? new DataFolder(options.Path) as TFeature;

    public ISessionStore Open(ILoggerFactory loggers, IMeterFactory meters)
    {
        options.CompletesOnWriter = true;
        options.ListingSecret = ListingSecret.Read(listingKeyFile, options.Path);
        try
        {
            return _store = EmbeddedSessionStore.Open(options, time, loggers.CreateLogger<EmbeddedSessionStore>(), meters);
        }
        catch (StoreOpenException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public async Task<EngineStatus> ReadStatusAsync(CancellationToken cancellationToken)
    {
        var storage = await Store.CheckHealthAsync(cancellationToken);
        var status = EngineStatus.Of(storage);
        if (status.Health == StatusHealth.Unavailable)
        {
            return status;
        }

        var lastBackup = await ReadLastBackupAsync(cancellationToken);
        return status with { Disk = new(Store.FreeBytes, Store.SizeBytes, lastBackup, storage.IsHealthy) };
    }

    public async Task BackUpAsync(string directory, CancellationToken cancellationToken)
    {
        await Store.BackupAsync(directory, new Progress<BackupProgress>(), cancellationToken);

        // Only the status reads this entry, so a failed write does not fail the backup.
        var now = Encoding.UTF8.GetBytes(time.GetUtcNow().ToString("O", CultureInfo.InvariantCulture));
        _ = await Store.SetAsync(InternalKeys.LastBackup, new ReadOnlySequence<byte>(now), default, CancellationToken.None);
    }

    public async Task RestoreAsync(string directory, CancellationToken cancellationToken)
    {
        try
        {
            await StoreBackup.RestoreAsync(directory, options, cancellationToken);
        }
        catch (StoreOpenException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public IEnumerable<string> CheckFiles(LoadedConfiguration configuration)
    {
        const string Setting = "storage.embedded.path";
        List<string> errors = File.Exists(options.Path)
            ? [$"{configuration.SourceOf(Setting).Place}: {Setting}: this is a file: name a folder"]
            : [];
        return [.. errors, .. ListingSecret.Check(configuration, options.Path)];
    }

    private async Task<DateTimeOffset?> ReadLastBackupAsync(CancellationToken cancellationToken)
    {
        using var value = (await Store.GetAsync(InternalKeys.LastBackup, cancellationToken)).Value;
        var text = value is null ? null : Encoding.UTF8.GetString(value.Copy());
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var backup) ? backup : null;
    }
}
