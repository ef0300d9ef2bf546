using System.Diagnostics.Metrics;
using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Engines.Postgres.Standbys;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Engines.Postgres.Vacuum;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Postgres;

/// <summary>Stores sessions on the primary of a PostgreSQL, which any number of instances can share. Each read asks the server.</summary>
internal sealed class PostgresSessionStore : IEntryStore, ISealedImport, IAsyncDisposable
{
    /// <summary>A flush deletes row by row.</summary>
    private static readonly TimeSpan s_flushPatience = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_chorePatience = TimeSpan.FromSeconds(30);

    /// <summary>A key that no request can name: it is neither UTF-8 nor of a database.</summary>
    private static readonly SessionKey s_readinessKey = new((byte[])[0xFE]);

    private readonly PostgresStoreOptions _options;
    private readonly TimeProvider _time;
    private readonly TimeProvider? _expiryClock;
    private readonly IdSeal? _ids;
    private readonly ValueSecrets _secrets;
    private readonly List<PrimaryLink> _links;
    private readonly StoreMetrics _metrics;
    private readonly Chores _chores;
    private readonly StandbyCounter _standbys;
    private readonly ReceivedWal _receivedWal;
    private readonly StandbyReads? _standbyReads;
    private readonly Opening _opening;
    private readonly WriteHealth _writeHealth;
    private readonly Gatherer<Read, Snapshot> _reads;
    private readonly Gatherer<PostgresCommit, WriteResult> _commits;
    private readonly RecentEntries _recent = new();
    private readonly Task _background;
    private readonly LockWaits _lockWaits;
    private readonly SlackKeeper _slack;

    /// <summary>Begins to connect. Calls wait for a primary within their time.</summary>
    /// <param name="options">The configuration of the store.</param>
    /// <param name="time">Measures waits. Entries end by the clock of the database, unless other clocks outvote it.</param>
    /// <param name="logger">Gets changes of the hosts, but never a key, a value or the password.</param>
    /// <param name="meters">Creates the meter. If null, the store creates one.</param>
    /// <exception cref="FormatException">The URL cannot be read.</exception>
    public PostgresSessionStore(PostgresStoreOptions options, TimeProvider time, ILogger logger, IMeterFactory? meters = null)
        : this(options, time, logger, meters, expiryClock: null) { }

    /// <summary>Entries expire by <paramref name="expiryClock"/>, or by the clock of the database if that is null.</summary>
    internal PostgresSessionStore(
        PostgresStoreOptions options,
        TimeProvider time,
        ILogger logger,
        IMeterFactory? meters,
        TimeProvider? expiryClock
    )
    {
        (_options, _time, _expiryClock) = (options, time, expiryClock);
        _ids = options.ListingSecret.IsEmpty ? null : new IdSeal(options.ListingSecret, options.PreviousListingSecret);
        _secrets = new(options.ValueSecrets);
        Destination destination = Destination.Parse(options.Url ?? "");
        Server[] servers =
        [
            .. destination.Hosts.Select(host => new Server(
                host,
                destination.SettingsFor(host, options.Password),
                options.ReadPassword,
                Dns.GetHostAddressesAsync,
                time
            )),
        ];
        Hosts = new HostWatch(
            servers,
            connections: (2 * options.Connections) + 1, // readers, writers, and the chores
            time,
            logger,
            options.ReadsStandbys,
            hasPatroni: options.PatroniPort != 0
        );
        Restored = new RestoredTables(Hosts, time);
        _receivedWal = new ReceivedWal(Hosts, servers, options.Timeout, time);
        StandbyWait = new StandbyWait(Hosts, _receivedWal, options.Timeout / 5, time); // leaves an attempt the time for its commit
        StoreMetrics metrics = _metrics = new(meters, Hosts, StandbyWait);
        TimeSpan chorePatience = options.Timeout > s_chorePatience ? options.Timeout : s_chorePatience;
        _chores = new Chores(new PrimaryLink(Hosts, metrics, time), Hosts, chorePatience);
        _standbys = new StandbyCounter(new PrimaryLink(Hosts, metrics, time), Hosts, options.Timeout, time);
        _opening = new Opening(Hosts, _chores, options.Timeout, time, logger) { HasHighDatabases = options.HasHighDatabases };
        KeyListing listing = new(_opening, _chores, _ids, _secrets, () => NowMs);
        RemovalClock removals = new(() => NowMs, expiryClock ?? time);
        Vacuum = new VacuumWatch(_chores, expiryClock ?? time, logger);
        Sweeper = new Sweeper(Hosts, _chores, Vacuum, metrics, removals, options.History, time, logger);
        Capabilities = new()
        {
            WhyUnsupported = (_, need) => Messages.WhyUnsupported(need, hasSecret: _ids is not null),
            Listing = listing,
            HighDatabases = listing,
            PageOwners = new PageOwners(listing),
            KeyNames = new NameRewriter(_chores, _ids, _secrets, time),
            SealedExport = listing,
            SealedImport = this,
            Replicas = _standbys,
            ExpiredEntries = _ids is null ? null : new ExpiredEntries(this, _chores, _ids, removals, Sweeper, metrics),
        };
        _slack = new(this, new((long)options.RenewalSlack.TotalMilliseconds), WriteAsync);
        _lockWaits = new LockWaits(SendAsync, Hosts, time);
        _writeHealth = new WriteHealth(Hosts);
        _links =
        [
            .. Enumerable
                .Range(0, 2 * options.Connections)
                .Select(number => new PrimaryLink(Hosts, metrics, time) { Writes = number >= options.Connections }),
        ];
        ReadStatement statement = new(Vacuum, () => NowMs);
        _standbyReads =
            options.ReadsStandbys ?? options.PatroniPort != 0
                ? new(Hosts, servers, statement, CreateProbeRead, metrics, options.Timeout, time)
                : null;
        _reads = new(
            _links[..options.Connections].Select(link => new Reader(link, statement, metrics, _writeHealth)),
            options.CompletesInline,
            time,
            options.EndOfRound
        );
        _commits = new(
            _links[options.Connections..]
                .Select(link => new BatchWriter(link, Hosts, Vacuum, metrics, _writeHealth, StandbyWait, () => NowMs)),
            options.CompletesInline,
            time,
            options.EndOfRound
        );
        _background = OpenAndSweepAsync();
    }

    /// <inheritdoc/>
    public long NowMs => _expiryClock?.GetUtcNow().ToUnixTimeMilliseconds() ?? Hosts.NowMs;

    StoreState IEntryStore.State =>
        field ??= new()
        {
            ClockErrorMs = () => Hosts.Clock.ErrorMs,
            ExpiredKeys = () => _metrics.ExpiredKeys,
            HasReadStandbySince = timeMs => _standbyReads?.HasAnsweredSince(timeMs) is true,
            LacksPrimary = () => !Hosts.HasPrimary,
            MayLackOneMachine = () => Hosts.Read().Count(host => host.Answer is null) <= 1,
        };

    string[] IEntryStore.MessageSecrets =>
        _ids is null ? [] : Messages.DeriveSecrets(_options.PreviousListingSecret, _options.ListingSecret);

    public StoreTraits Traits =>
        field ??= new()
        {
            // A commit is visible without its standby after a cancelled wait, and after a restart of the primary.
            MayReadUnconfirmed = true,
            KeepsExpired = true,
            KeepsOwners = true,
        };

    public Capabilities Capabilities { get; }

    internal HostWatch Hosts { get; }

    internal StandbyWait StandbyWait { get; }

    internal RestoredTables Restored { get; }

    internal VacuumWatch Vacuum { get; }

    internal Sweeper Sweeper { get; }

    /// <summary>Null while they are off.</summary>
    internal StandbyReads? StandbyReads => Hosts.ReadsStandbys ? _standbyReads : null;

    /// <inheritdoc/>
    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        SendAsync(
            new Read([key], static (_, _) => true, WaitingFor(_options.Timeout), _ids, _secrets),
            SingleEntry,
            cancellationToken
        );

    /// <remarks>While writes fail, only a read can show that a command has nothing to write.</remarks>
    Entry? IEntryStore.Recall(SessionKey key) =>
        _writeHealth.FindProblem() is not null
            ? null
            : _recent.Find(RowKeys.Of(key, EntrySeal.Of(key.Utf8.Span, stackalloc byte[SHA512.HashSizeInBytes])), NowMs);

    ValueTask<Snapshot> IEntryStore.ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    ) =>
        SendAsync(
            new Read(keys, wantsValue, WaitingFor(_options.Timeout, keys.Count), _ids, _secrets),
            static read => read,
            cancellationToken
        );

    /// <inheritdoc/>
    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        _slack.CommitAsync(changes, cancellationToken);

    private ValueTask<WriteResult> WriteAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        RowChange[] rows = new RowChange[changes.Length];
        (long nowMs, bool isChosen, bool mustWait) = (NowMs, _secrets.Choosing.IsCompleted, false);
        for (int index = 0; index < rows.Length; index++)
        {
            rows[index] = RowChange.Of(changes.Span[index], _ids, nowMs, _secrets);
            mustWait |= !isChosen && changes.Span[index].NeedsSecret;
        }

        return mustWait
            ? CommitWithSecretAsync(changes, rows, cancellationToken)
            : CommitAsync(rows, callerWaits: changes.Span is [{ CallerWaits: true }, ..], cancellationToken);
    }

    /// <summary>Just after the start, the secret for new values is not chosen yet. This seals the puts again when it is.</summary>
    private async ValueTask<WriteResult> CommitWithSecretAsync(
        ReadOnlyMemory<Change> changes,
        RowChange[] rows,
        CancellationToken cancellationToken
    )
    {
        await _secrets
            .Choosing.WaitAsync(_options.Timeout, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!_secrets.Choosing.IsCompleted)
        {
            return WriteResult.Unavailable(
                Hosts.FindObstacle() ?? "the other instances have not said yet which secrets they have"
            );
        }

        for (int index = 0; index < rows.Length; index++)
        {
            rows[index] = changes.Span[index].NeedsSecret
                ? RowChange.Of(changes.Span[index], _ids, NowMs, _secrets)
                : rows[index];
        }

        return await CommitAsync(rows, callerWaits: changes.Span is [{ CallerWaits: true }, ..], cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask<WriteResult> ImportAsync(
        int database,
        IReadOnlyList<SealedEntry> entries,
        IReadOnlyList<Change> changes,
        CancellationToken cancellationToken
    )
    {
        if (entries.Any(entry => entry.Name.Length != EntrySeal.NameBytes || EntrySeal.ValueLength(entry.Bytes) < 0))
        {
            return new(WriteResult.Unavailable("a sealed entry is damaged, or has the format of a later version"));
        }

        if (entries.Any(entry => EntryHeader.TryRead(entry.Bytes, out EntryHeader header) && _secrets.Lacks(header.SecretMark)))
        {
            return new(
                WriteResult.Permanent($"the old store has a secret that {ValueSecrets.Setting} lacks here: add it, and restart")
            );
        }

        if (
            entries.Any(entry =>
                EntrySeal.CollectionOf(entry.Bytes) is { } id && !changes.Any(change => change.Key == OwnerKey.Of(id))
            )
        )
        {
            return new(
                WriteResult.Permanent(
                    "a sealed entry is a large collection without its items: copy it with 'holdfast serve --from'"
                )
            );
        }

        RowChange[] rows =
        [
            .. changes.Select(change => RowChange.Of(change, _ids, NowMs, _secrets)),
            .. entries.Select(entry => RowChange.Of(database, entry)),
        ];
        return CommitAsync(rows, callerWaits: false, cancellationToken);
    }

    long? ISealedImport.CollectionOf(SealedEntry entry) => EntrySeal.CollectionOf(entry.Bytes);

    /// <inheritdoc/>
    public async ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();

        // With a primary, a short obstacle is a wait that requests survive too.
        bool isHopeless = !_opening.IsDone || !(Hosts.HasPrimary || StandbyReads is { MayAnswer: true });
        string? readProblem = isHopeless ? _opening.FindObstacle() : null;
        readProblem ??= (await ReadAsync(s_readinessKey, cancellationToken).ConfigureAwait(false)).Reason;
        if (readProblem is not null)
        {
            return StoreHealth.Unhealthy(readProblem);
        }

        string? writeProblem = Hosts.HasPrimary ? _writeHealth.FindProblem() : Hosts.FindObstacle();
        return writeProblem is null ? StoreHealth.Healthy : StoreHealth.Degraded(writeProblem);
    }

    /// <summary>Finishes the requests that wait, and closes the connections.</summary>
    public async ValueTask DisposeAsync()
    {
        Task draining = Task.WhenAll(_reads.CloseAsync(), _commits.CloseAsync(), _standbys.CloseAsync());
        await draining.WaitAsync(_options.Timeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Hosts.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(draining, _background, _standbyReads?.CloseAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        await _chores.DisposeAsync().ConfigureAwait(false);
        _receivedWal.Dispose();
        _metrics.Dispose();
    }

    /// <inheritdoc cref="Opening.WaitForPrimaryAsync"/>
    internal Task<string?> WaitForPrimaryAsync(CancellationToken cancellationToken) =>
        _opening.WaitForPrimaryAsync(cancellationToken);

    private Read CreateProbeRead() => new([s_readinessKey], static (_, _) => false, WaitingFor(_options.Timeout));

    private async Task OpenAndSweepAsync()
    {
        await _opening.RunAsync().ConfigureAwait(false);
        await Task.WhenAll(
                Sweeper.RunAsync(),
                new MarkerWriter(Hosts, _chores, Restored, _time).RunAsync(),
                StandbyWait.RunAsync(new PrimaryLink(Hosts, _metrics, _time))
            )
            .ConfigureAwait(false);
    }

    // How a request enters its queue, waits, and ends.

    private static EntryResult SingleEntry(Snapshot read) =>
        read.Entries is [var entry]
            ? new EntryResult(entry is null ? StoreStatus.NotFound : StoreStatus.Ok, entry) { Expired = read.Expired?[0] }
            : EntryResult.Failed(read.Result);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> SendAsync<T>(Read read, Func<Snapshot, T> select, CancellationToken cancellationToken)
    {
        if (await EnqueueAsync(_reads, read, cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return select(Snapshot.Failed(WriteResult.Unavailable(obstacle)));
        }

        if (StandbyReads is { } standbys)
        {
            await standbys.HedgeAsync(read, cancellationToken).ConfigureAwait(false);
        }

        await WaitAsync(read.Task, read.Waiting, cancellationToken);

        // A request that is complete is not sent any more.
        if (!read.Task.IsCompleted && read.TrySetResult(Snapshot.Failed(WriteResult.Unavailable(ExplainWait(isWrite: false)))))
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        Snapshot snapshot = await read.Task.ConfigureAwait(false);
        long nowMs = NowMs;
        for (int index = 0; index < snapshot.Entries.Length; index++)
        {
            _recent.Remember(read.RowKeys[index], snapshot.Entries[index], nowMs);
        }

        return select(snapshot);
    }

    private ValueTask<WriteResult> CommitAsync(RowChange[] rows, bool callerWaits, CancellationToken cancellationToken)
    {
        TimeSpan patience = rows is [{ Kind: ChangeKind.Flush }, ..] ? s_flushPatience : _options.Timeout;
        PostgresCommit commit = new(rows, WaitingFor(patience, rows.Length)) { CallerWaits = callerWaits };
        return callerWaits && commit.LocksDatabases
            ? new(_lockWaits.SendLockingAsync(commit, cancellationToken))
            : SendAsync(commit, cancellationToken);
    }

    /// <summary>A bulk delete or a removal of many items has thousands of rows, and gets more time.</summary>
    private Waiting WaitingFor(TimeSpan patience, int rows = 1) =>
        new(Hosts.Now, patience + TimeSpan.FromSeconds(rows / 1000), _options.CompletesInline);

    private async ValueTask<WriteResult> SendAsync(PostgresCommit commit, CancellationToken cancellationToken)
    {
        if (await EnqueueAsync(_commits, commit, cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return WriteResult.Unavailable(obstacle);
        }

        await WaitAsync(commit.Task, commit.Waiting, cancellationToken);
        if (!commit.Task.IsCompleted)
        {
            commit.Withdraw();
            if (commit.Sent is not null)
            {
                // PostgreSQL can apply it until its deadline. After an earlier error, it could undo the logout that follows.
                await WaitAsync(commit.Task, commit.Waiting, CancellationToken.None);
            }

            // A writer may have just failed it, because it was withdrawn.
            if (commit.TrySetResult(WriteResult.Unavailable(ExplainWait(isWrite: true))) || commit.Sent is null)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        WriteResult result = await commit.Task.ConfigureAwait(false);
        if (result == LockedDatabase.Result && !commit.WasBlocked)
        {
            return await _lockWaits.ResendWhileBlockedAsync(commit, cancellationToken).ConfigureAwait(false);
        }

        _recent.NoteCommit(commit.Changes, result, NowMs);
        return result.IsOutage() && commit.Sent is var (batch, place) ? ResultOf(batch, place, result) : result;
    }

    /// <summary>The result of a commit that was sent: what its receipt says, or else a doubt.</summary>
    private WriteResult ResultOf(SentBatch batch, int place, WriteResult failure) =>
        batch.IsResolved
            ? batch.ResultAt(place)
            : failure.InDoubt(async cancellationToken =>
            {
                PostgresCommit question = new([], WaitingFor(_options.Timeout)) { Resolves = batch };
                return ResultOf(batch, place, await SendAsync(question, cancellationToken).ConfigureAwait(false));
            });

    /// <summary>Returns why the request is not in the queue, or null.</summary>
    private async ValueTask<string?> EnqueueAsync<TRequest, TResult>(
        Gatherer<TRequest, TResult> queue,
        TRequest request,
        CancellationToken cancellationToken
    )
        where TRequest : PostgresRequest<TResult>
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!_opening.IsDone && await _opening.AdmitEarlyAsync(cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return obstacle;
        }

        return queue.TryAdd(request) ? null : $"too many requests wait: {ExplainWait(request is PostgresCommit)}";
    }

    /// <summary>Ends with the request, at its deadline, or when the caller gives up. It throws nothing.</summary>
    private ConfiguredTaskAwaitable WaitAsync(Task request, Waiting waiting, CancellationToken cancellationToken)
    {
        TimeSpan left = waiting.Deadline - Hosts.Now;
        return request
            .WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private string ExplainWait(bool isWrite) =>
        Hosts.FindObstacle()
        ?? (isWrite ? _writeHealth.FindProblem() : null)
        ?? Hosts.Refusal
        ?? _links.Select(link => link.LastFailure).FirstOrDefault(failure => failure is not null)
        ?? "PostgreSQL did not answer within postgres.timeout";
}
