using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;
using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Features;
using Holdfast.Operations;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Storage.Systems;
using Holdfast.Threading;

namespace Holdfast.Engines.Embedded;

/// <summary>Sessions on the disk of this machine.</summary>
public sealed class EmbeddedEngine(EmbeddedStoreOptions options, string? listingKeyFile, TimeProvider time)
    : IEngine,
        IBackup,
        IRestore
{
    private EmbeddedSessionStore? _store;
    private EmbeddedBackups? _backups;
    private ScheduledBackups? _scheduled;
    private ListMirror? _mirror;

    public BackupOptions Schedule { get; init; } = new();

    public string? PreviousListingKeyFile { get; init; }

    /// <summary><c>storage.secret_file</c>.</summary>
    public string? SecretPath { get; init; }

    /// <summary>Returns the present passwords of Redis clients.</summary>
    public Func<string[]> ReadPasswords { get; init; } = static () => [];

    public string Name => "the embedded store";

    public EngineCapabilities Capabilities =>
        new(_store?.Capabilities ?? new())
        {
            Backup = this,
            Restore = this,
            Repair = new EmbeddedRepair(options.Path, time),
            DataFolder = new EmbeddedFolder(options.Path),
            CheckFiles = CheckFiles,
            PrepareToStop = drain => _store?.PrepareToStop(drain),
        };

    public string Target => Path.GetFullPath(options.Path);

    public Func<CancellationToken, Task>? ScheduleLoop => _scheduled is null ? null : RunScheduleAsync;

    public IBackgroundBackups? Background => _scheduled;

    private EmbeddedBackups Backups => _backups ?? throw new InvalidOperationException("The store is not open.");

    private EmbeddedSessionStore Store => _store ?? throw new InvalidOperationException("The store is not open.");

    public string Describe() => $"{Target} (durability: {options.Durability.ToString().ToLowerInvariant()})";

    /// <summary><c>sessions.history</c>.</summary>
    public TimeSpan History { get; init; }

    public IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters)
    {
        options.CompletesOnWriter = true;
        options.History = History;
        options.ListingSecret = ListingSecret.Read(listingKeyFile, options.Path);
        options.PreviousListingSecret = ListingSecret.ReadPrevious(PreviousListingKeyFile, options.Path);
        options.ValueSecrets = StorageSecret.Read(SecretPath, options.Path).Lines;
        options.Passwords = ReadPasswords();
        try
        {
            _store = EmbeddedSessionStore.Open(options, time, loggers.CreateLogger<EmbeddedSessionStore>(), meters);
            PrepareBackups(loggers.CreateLogger("Holdfast"), meters);
            return _store;
        }
        catch (StoreOpenException failure)
        {
            throw new IOException(failure.Message, failure);
        }
        catch (DllNotFoundException missing)
        {
            throw new IOException(
                $"RocksDB cannot be loaded on {RuntimeInformation.RuntimeIdentifier}: use PostgreSQL, or on Windows for Arm the x64 "
                    + $"build of .NET. {missing.Message}",
                missing
            );
        }
    }

    public async ValueTask CloseAsync()
    {
        await using var store = Store;
        try
        {
            store.ChangePasswords(ReadPasswords());
        }
        catch (IOException)
        {
            // The next start reports a secret for listing that it cannot open.
        }
    }

    public async Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken)
    {
        var status = EngineStatus.Of(storage);
        if (status.Health == StatusHealth.Degraded && Store.SparesExistingKeys)
        {
            const string Remedy = "Give the store more room, or stop the client that 'holdfast top' names.";
            var further = Store.FurtherRefusals is { } refused ? $" The store also refuses {refused}." : "";
            status = status with
            {
                Summary = $"New logins fail, but existing sessions are served: {storage.Reason}. {Remedy}{further}",
            };
        }

        if (Store.Contents is { Length: > 0 } contents)
        {
            status = status with
            {
                Warnings = [new($"Space is short, and the store holds about {contents}.", LosesWrites: false)],
            };
        }

        if (_scheduled?.Warning is { } warning)
        {
            status = status with { Warnings = [.. status.Warnings, warning] };
        }

        if (Store.FindReserveProblem() is { } problem)
        {
            status = status with { Warnings = [.. status.Warnings, new(problem, LosesWrites: false)] };
        }

        if (new EmbeddedFolder(options.Path).OwnSecret is { } secret && OwnSecret.IsReadable(options.Path))
        {
            var text = ListingSecret.DescribeOwn(secret, isReplaced: listingKeyFile is not null);
            status = status with { Warnings = [.. status.Warnings, new(text, LosesWrites: false)] };
        }

        if (status.Health == StatusHealth.Unavailable)
        {
            return status;
        }

        var lastBackup = await Backups.ReadLastAsync(cancellationToken);
        var (free, size) = Store.Room.ReadNearestLimit();
        return status with { Disk = new(free, size, lastBackup, storage.IsHealthy) };
    }

    public Task<bool> TryBackUpAsync(string directory, Action<CopyProgress> report, CancellationToken cancellationToken) =>
        Backups.TryBackUpAsync(directory, report, cancellationToken);

    string? IBackup.Note =>
        SecretPath is null
            ? null
            : $"Values that are no sessions need the secret of {ValueSecrets.Setting}, which this backup does not contain. Keep a copy of it in another place.";

    public async Task<List<string>> RestoreAsync(
        RestoreRequest request,
        Action<CopyProgress> report,
        CancellationToken cancellationToken
    )
    {
        try
        {
            RestoredLogouts logouts = new(request.Choice, request.OldData, Schedule.Path, request.UndoesFlushes, time);
            return await StoreBackup.RestoreAsync(request.Backup, options, cancellationToken, report, logouts);
        }
        catch (StoreOpenException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public IEnumerable<string> CheckFiles(SettingPlaces places)
    {
        const string Setting = "storage.embedded.path";
        List<string> errors = File.Exists(options.Path)
            ? [$"{places.PlaceOf(Setting)}: {Setting}: this is a file: name a folder"]
            : [];
        if (FindScheduleProblem() is { } problem)
        {
            errors.Add($"{places.PlaceOf("backup.path")}: backup.path: {problem}");
        }

        return
        [
            .. errors,
            .. ListingSecret.Check(places, listingKeyFile, PreviousListingKeyFile, options.Path),
            .. StorageSecret.Check(places, SecretPath, options.Path),
        ];
    }

    private string? FindScheduleProblem()
    {
        if (Schedule.Path is not { } path)
        {
            return null;
        }

        if (File.Exists(path))
        {
            return "this is a file: name a folder";
        }

        var isInside = Platform.Current.IsWithin(Path.GetFullPath(path), Target);
        return isInside ? "this lies in the data folder: name a folder outside it" : null;
    }

    private void PrepareBackups(ILogger logger, IMeterFactory meters)
    {
        _backups = new(Store, time, logger);
        if (Schedule.Path is { } path)
        {
            BackupSeries series = new(Path.GetFullPath(path), Platform.Current.RealPath(options.Path));
            _scheduled = new(
                new(Schedule.Interval, Schedule.Keep, Schedule.At),
                series,
                _backups.BackUpInTurnAsync,
                time,
                logger
            );
            _scheduled.RegisterMetrics(meters);
            _mirror = new(Store.Logouts, series.LogoutsFolder, logger);
        }
    }

    private async Task MirrorLogoutsAsync(CancellationToken stopping)
    {
        while (true)
        {
            await time.DelayToTickAsync(TimeSpan.FromSeconds(1), stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _mirror!.Update(); // also at the stop
            stopping.ThrowIfCancellationRequested();
        }
    }

    /// <summary>If one of the two loops fails, the other ends too, so that the host can start both again.</summary>
    private async Task RunScheduleAsync(CancellationToken stopping)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task[] loops = [_scheduled!.RunAsync(both.Token), MirrorLogoutsAsync(both.Token)];
        await Task.WhenAny(loops);
        await both.CancelAsync();
        await Task.WhenAll(loops);
    }
}
