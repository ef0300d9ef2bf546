namespace Holdfast.Engines.Postgres;

/// <summary>The configuration section <c>postgres</c>.</summary>
public sealed class PostgresStoreOptions
{
    /// <summary>A URL as libpq takes it, or a connection string of Npgsql. Both may name several hosts.</summary>
    public string? Url { get; set; }

    /// <summary>Replaces the password of <see cref="Url"/>.</summary>
    public string? Password { get; set; }

    /// <summary>How long a request may wait for a primary and its answer. Most clients give up after three seconds.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMilliseconds(2_500);

    /// <summary>The number of connections for reads. Writes have as many.</summary>
    public int Connections { get; set; } = 2;

    /// <summary>At least 32 secret bytes with which the id of each entry is stored, so that keys can be listed.</summary>
    public ReadOnlyMemory<byte> ListingSecret { get; set; }

    /// <summary>Lets callers continue on the thread that reads PostgreSQL's answer. None of them may block.</summary>
    public bool CompletesInline { get; set; }

    /// <summary>Completes when the calling thread has handed in all requests that it has received. They then share a statement.</summary>
    internal Func<ValueTask>? EndOfRound { get; set; }

    /// <summary>Is asked at each login, and replaces <see cref="Password"/>.</summary>
    internal Func<string>? ReadPassword { get; set; }

    /// <summary>For so long, an expired entry stays, so that a read can tell that it has expired.</summary>
    internal TimeSpan History { get; set; }

    /// <summary>The lines of <c>storage.secret_file</c>.</summary>
    internal IReadOnlyList<string> ValueSecrets { get; set; } = [];

    /// <summary>The secret that <see cref="ListingSecret"/> replaces; empty for none.</summary>
    internal ReadOnlyMemory<byte> PreviousListingSecret { get; set; }

    /// <summary>True if clients may use databases above 15.</summary>
    internal bool HasHighDatabases { get; set; }

    /// <summary><c>sessions.renewal_slack</c>.</summary>
    public TimeSpan RenewalSlack { get; set; }

    /// <summary><c>postgres.standby_reads</c>. With null, they are on while Patroni reports its strict synchronous mode.</summary>
    public bool? ReadsStandbys { get; set; }

    /// <summary><c>postgres.patroni_port</c>; 0 for none.</summary>
    public int PatroniPort { get; set; }

    /// <summary><c>postgres.etcd_metrics_port</c>; 0 for none.</summary>
    public int EtcdMetricsPort { get; set; }
}
