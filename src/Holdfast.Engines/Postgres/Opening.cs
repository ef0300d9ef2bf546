using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres;

/// <summary>Waits for a primary with tables of the right format, and creates them if the user may.</summary>
/// <remarks>That happens only at the start. Tables that vanish later are an error: new ones would say "missing" to everybody.</remarks>
internal sealed class Opening(HostWatch hosts, Chores chores, TimeSpan patience, TimeProvider time, ILogger logger)
{
    private const string Remedy =
        "Have an administrator run the statements that 'holdfast schema' prints with this --postgres or --config";

    private static readonly TimeSpan s_retryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan s_clocksApartMax = TimeSpan.FromSeconds(1);

    private volatile bool _isDone;
    private volatile string? _problem;

    /// <inheritdoc cref="PostgresStoreOptions.HasHighDatabases"/>
    public bool HasHighDatabases { get; init; }

    public bool IsDone => _isDone;

    public async Task RunAsync()
    {
        while (!hosts.Stopping.IsCancellationRequested)
        {
            SchemaState tables = default;
            WriteResult result = await chores
                .RunAsync(
                    async (connection, _) => tables = await Schema.EnsureAsync(connection).ConfigureAwait(false),
                    CancellationToken.None
                )
                .ConfigureAwait(false);
            if (result.Status == StoreStatus.Ok && tables.Format == Schema.Format && FindLack(tables) is null)
            {
                if (tables.OtherRoles is { } roles)
                {
                    logger.OtherRolesCanWrite(roles);
                }

                if (tables.Revision < Schema.Revision)
                {
                    logger.FunctionsAreOld(Remedy);
                }

                logger.TablesReady(tables.IsNew ? "created" : "found", Schema.Format);
                _problem = null;
                _isDone = await WaitForExaminationAsync().ConfigureAwait(false);
                return;
            }

            string? problem = Explain(result, tables);
            if (problem is not null && problem != _problem)
            {
                logger.TablesUnusable(problem);
            }

            _problem = problem;
            await Task.Delay(s_retryPause, time, hosts.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns why no request can be sent now, or null.</summary>
    public string? FindObstacle() =>
        hosts.FindObstacle()
        ?? (_isDone ? null : _problem ?? hosts.PrimaryAnswer?.ReceiptProblem ?? "the tables are being checked");

    /// <summary>Returns null as soon as requests can be sent, or else the reason at the end of a request's time.</summary>
    public async Task<string?> WaitForPrimaryAsync(CancellationToken cancellationToken)
    {
        TimeSpan deadline = hosts.Now + patience;
        while (FindObstacle() is { } obstacle)
        {
            if (_problem is not null || hosts.Now >= deadline || hosts.Stopping.IsCancellationRequested)
            {
                return obstacle;
            }

            await Task.Delay(s_pollInterval, time, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>The same for a call that came before the opening, and so may rest on the wrong clock.</summary>
    public async Task<string?> AdmitEarlyAsync(CancellationToken cancellationToken)
    {
        string? obstacle = await WaitForPrimaryAsync(cancellationToken).ConfigureAwait(false);
        TimeSpan apart = DateTimeOffset.FromUnixTimeMilliseconds(hosts.NowMs) - time.GetUtcNow();
        return obstacle ?? (apart.Duration() > s_clocksApartMax ? "the time of PostgreSQL was not known yet" : null);
    }

    /// <summary>No request may use tables that could be a restore. Returns false at the stop.</summary>
    private async Task<bool> WaitForExaminationAsync()
    {
        if (hosts.EntriesFile is null)
        {
            hosts.ExamineSoon();
        }

        while (hosts.EntriesFile is null && !hosts.Stopping.IsCancellationRequested)
        {
            await Task.Delay(s_pollInterval, time, hosts.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return hosts.EntriesFile is not null;
    }

    /// <summary>Returns why the functions are too old to serve, or null.</summary>
    private string? FindLack(SchemaState tables) =>
        tables.Revision switch
        {
            < Schema.RevisionWithoutTimelines when hosts.PrimaryAnswer is { Timeline: HostAnswer.NoTimeline } =>
                $"the functions are those of Holdfast 0.3, which fail on a server without timelines. {Remedy}",
            < Schema.RevisionWithHighDatabases when HasHighDatabases =>
                $"the functions are too old for redis.databases above {Databases.Count}. {Remedy}",
            _ => null,
        };

    private string? Explain(WriteResult result, SchemaState tables)
    {
        if (result.Status == StoreStatus.Ok && tables.Format == Schema.Format)
        {
            return FindLack(tables);
        }

        if (result.Status == StoreStatus.Ok)
        {
            return $"the tables have format {tables.Format ?? 0}, and this Holdfast knows format {Schema.Format}. "
                + "Use the version that made them, or a newer one";
        }

        return hosts.FindObstacle() is not null || hosts.Stopping.IsCancellationRequested
            ? null
            : $"the tables cannot be created or read ({result.Reason}). {Remedy}";
    }
}
