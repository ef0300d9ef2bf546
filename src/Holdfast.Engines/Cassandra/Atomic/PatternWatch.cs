using System.Security.Cryptography;
using System.Text;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Follows the patterns of the cluster, and places each key by them. It adds those that all instances have. Thread-safe.</summary>
/// <remarks>
/// An instance that cannot read the patterns uses its last copy. So it can miss a new pattern if it alone is cut off for more
/// than 30 seconds. It catches up with its next read.
/// </remarks>
internal sealed class PatternWatch : IAsyncDisposable
{
    /// <summary>The share of its deadline that a request may wait for a look. The rest is for the request itself.</summary>
    private const double WaitingShare = 0.85;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_connectedInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>A view that is older may lack a pattern that is in force. The rest of the notice is for the clocks.</summary>
    private static readonly TimeSpan s_freshFor = TimeSpan.FromMilliseconds(PatternState.NoticeMs * 2 / 3);

    private readonly CqlCluster _cluster;
    private readonly PatternTable _table;
    private readonly IReadOnlyList<string> _patterns;
    private readonly byte[][] _configured;
    private readonly string _instance;
    private readonly TimeSpan _deadline;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly PatternRemoval _removal;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _watching;
    private volatile Sight? _sight;
    private volatile string? _problem;
    private volatile TaskCompletionSource _nextLook = new();
    private HashSet<string> _logged = [];

    public PatternWatch(
        CqlCluster cluster,
        PatternTable table,
        PatternRemoval removal,
        IReadOnlyList<string> patterns,
        CqlClusterOptions client,
        TimeProvider time,
        ILogger logger
    )
    {
        (_cluster, _table, _patterns, _deadline, _time, _logger) = (cluster, table, patterns, client.Deadline, time, logger);
        _instance = $"{client.Instance}/{RandomNumberGenerator.GetHexString(6, lowercase: true)}"; // containers can share a name
        _configured = [.. patterns.Select(pattern => Encoding.UTF8.GetBytes(pattern))];
        _removal = removal;
        _watching = WatchAsync();
    }

    /// <summary>False until the tables have been seen.</summary>
    public bool HasTables => _sight?.View.HasTables ?? false;

    public IEnumerable<string> Warnings =>
        [
            .. _sight?.View.Explain(_patterns, _removal.Refused, NowMs, NoticeMs) ?? [],
            .. _problem is { } problem && !IsFresh(_sight) && _cluster.CanServe
                ?
                [
                    $"the patterns cannot be read ({problem}), so this instance may miss a new one: check the nodes, and the grants on their table",
                ]
                : Array.Empty<string>(),
        ];

    /// <summary>Whether a request waits for a look. One partition without replicas must not hold up all sessions.</summary>
    private bool IsLookDue => !IsFresh(_sight) && (_problem is null || !_cluster.CanServe) && !_cluster.IsInLongOutage;

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    private long NoticeMs => PatternState.NoticeMsFor(_deadline);

    /// <summary>The table of a key by what is known now. Before the first look, the configuration stands in.</summary>
    public Placement Guess(SessionKey key) => Place(key, _sight?.View);

    /// <summary>True if <see cref="PlaceAsync"/> would say <see cref="Placement.Plain"/> at once, as for most requests.</summary>
    public bool IsSurelyPlain(SessionKey key) => IsFresh(_sight) && Guess(key) == Placement.Plain;

    /// <summary>The table of a key. If what is known is too old, it waits for a look.</summary>
    /// <exception cref="ClusterFailedException">The patterns cannot be read, and the key is likely to be affected.</exception>
    public async ValueTask<Placement> PlaceAsync(SessionKey key, CancellationToken cancellationToken)
    {
        Task nextLook = _nextLook.Task;
        if (IsFresh(_sight) || Databases.DatabaseOf(key.Utf8.Span) is null)
        {
            return Guess(key);
        }

        if (_sight is null && IsLookDue)
        {
            await nextLook.WaitAsync(cancellationToken);
        }
        else
        {
            await WaitForLookAsync(cancellationToken);
        }

        Placement known = Guess(key);
        bool isInDoubt =
            !IsFresh(_sight) && (_sight is null || known == Placement.Plain) && Place(key, view: null) == Placement.Atomic;
        return isInDoubt || (_sight is null && !_cluster.CanServe)
            ? throw new ClusterFailedException(
                WriteResult.Unavailable(_problem ?? "the patterns of cassandra.atomic_keys are not read yet")
            )
            : known;
    }

    public async ValueTask DisposeAsync()
    {
#pragma warning disable CA1849 // CancelAsync runs callbacks on another thread, and a simulation has only one
        _closing.Cancel();
#pragma warning restore CA1849
        await _watching;
        await _removal.Running;
        if (HasTables && _cluster.CanServe)
        {
            // Otherwise its old configuration would count until its row expires.
            using CancellationTokenSource late = new(s_interval, _time);
            await _table.WithdrawAsync(_instance, late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _closing.Dispose();
    }

    /// <summary>Goes on waiting through an outage, because a request that is sent into it would begin a deadline of its own.</summary>
    /// <exception cref="ClusterFailedException">The request has no time left.</exception>
    private async Task WaitForLookAsync(CancellationToken cancellationToken)
    {
        long began = _time.GetTimestamp();
        for (Task next = _nextLook.Task; IsLookDue && !_closing.IsCancellationRequested; next = _nextLook.Task)
        {
            TimeSpan left = (_deadline * WaitingShare) - _time.GetElapsedTime(began);
            try
            {
                await next.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, _time, cancellationToken);
            }
            catch (TimeoutException)
            {
                throw new ClusterFailedException(WriteResult.Unavailable(_problem ?? "the cluster does not answer"));
            }
        }
    }

    private bool IsFresh(Sight? sight) => sight?.AskedAt is { } askedAt && _time.GetElapsedTime(askedAt) < s_freshFor;

    private Placement Place(SessionKey key, PatternView? view)
    {
        int? database = Databases.DatabaseOf(key.Utf8.Span);
        bool isOfUsers =
            database is null && (RecordFamilies.UserSessions.Contains(key) || RecordFamilies.UserIndexHead.Contains(key));
        if ((database is null && !isOfUsers) || view is { HasTables: false })
        {
            return Placement.Plain;
        }

        if (database != 0)
        {
            return Placement.Atomic;
        }

        ReadOnlySpan<byte> name = Databases.NameOf(key).Span;
        if (view is not null)
        {
            return view.Place(name, NowMs);
        }

        foreach (byte[] pattern in _configured)
        {
            if (Glob.Matches(pattern, name))
            {
                return Placement.Atomic;
            }
        }

        return Placement.Plain;
    }

    private async Task WatchAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                await LookAsync(_closing.Token);
                _problem = null;
            }
            catch (Exception failure)
            {
                _problem =
                    failure is ClusterFailedException
                        ? failure.Message
                        : $"a look at the patterns ended with {failure.GetType().Name}";
            }

            Interlocked.Exchange(ref _nextLook, new TaskCompletionSource()).SetResult();
            LogNewWarnings();
            bool isAwaited = _problem is not null && (_sight is null || !_cluster.CanServe);
            await Task.Delay(isAwaited ? s_retryInterval : s_interval, _time, _closing.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _nextLook.SetResult();
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        await WaitForClusterAsync(cancellationToken);
        long askedAt = _time.GetTimestamp();

        // Once they were seen, the schema is not asked again: a node that lags behind would send atomic keys to Kask's table.
        if (!HasTables && !await _table.ExistsAsync(cancellationToken))
        {
            _sight = new Sight(PatternView.WithoutTables, askedAt);
            return;
        }

        // A cluster that takes no writes must still be read.
        Task announcing = _table.AnnounceAsync(_instance, _patterns, cancellationToken);
        await announcing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        askedAt = _time.GetTimestamp();
        PatternView view = await ReadAsync(cancellationToken);
        view = view with
        {
            Instances = new Dictionary<string, IReadOnlyList<string>>(view.Instances) { [_instance] = _patterns },
        };
        try
        {
            view = announcing.IsCompletedSuccessfully ? await AddAsync(view, cancellationToken) : view;
        }
        finally
        {
            _sight = new Sight(view, askedAt);
        }

        if (announcing.IsCompletedSuccessfully)
        {
            _removal.Follow(() => _sight.View, cancellationToken);
        }
    }

    /// <summary>If the first read finds no quorum, one replica is better than nothing. Its view is never fresh, and changes no pattern.</summary>
    private async Task<PatternView> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _table.ReadAsync(cancellationToken);
        }
        catch (ClusterFailedException) when (!HasTables && _cluster.CanServe)
        {
            _sight = new Sight(await _table.ReadOneReplicaAsync(cancellationToken), AskedAt: null);
            throw;
        }
    }

    /// <summary>
    /// A statement before the first connection would be reported as an outage. Later looks must not wait: after an outage, nodes serve for
    /// ten seconds before they are in service.
    /// </summary>
    private async Task WaitForClusterAsync(CancellationToken cancellationToken)
    {
        long began = _time.GetTimestamp();
        while (_sight is null && !_cluster.CanServe)
        {
            if (_time.GetElapsedTime(began) > _deadline)
            {
                throw new ClusterFailedException(
                    WriteResult.Unavailable($"no coordinator serves: {_cluster.DescribeUnreachable()}")
                );
            }

            await Task.Delay(s_connectedInterval, _time, cancellationToken);
        }
    }

    /// <summary>Without sessions, there is nothing that two instances could write to different tables, and no notice is needed.</summary>
    private async Task<PatternView> AddAsync(PatternView view, CancellationToken cancellationToken)
    {
        List<string> patterns = [.. view.ToAdd];
        if (patterns.Count == 0)
        {
            return view;
        }

        using CancellationTokenSource late = new(s_interval, _time);
        Task<bool> asking = _table.IsClusterNewAsync(late.Token);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        long waitMs = asking.IsCompletedSuccessfully && await asking ? 0 : NoticeMs;
        foreach (string pattern in patterns)
        {
            PatternState added = PatternState.KnownAt(NowMs + waitMs, pattern, isLeaving: false);
            await _table.SetAsync(added, cancellationToken);
            _logger.PatternAdded(pattern, waitMs / 1000);
            view = view with { Patterns = [.. view.Patterns.Where(state => state.Pattern != pattern), added] };
        }

        return view;
    }

    private void LogNewWarnings()
    {
        HashSet<string> warnings = _closing.IsCancellationRequested ? [] : [.. Warnings];
        foreach (string warning in warnings.Except(_logged))
        {
            _logger.PatternsDiffer(warning);
        }

        _logged = warnings;
    }

    /// <param name="AskedAt">The timestamp before the read; null if only one replica was read.</param>
    private sealed record Sight(PatternView View, long? AskedAt);
}
