using Holdfast.Engines.Features;
using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Tables;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Engines.Postgres;

/// <summary>The tables, the functions, and the grants for the user of <c>postgres.url</c>.</summary>
internal sealed class PostgresSchema(PostgresStoreOptions options, TimeProvider time) : ISchema
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(15);

    public bool HasDataCenters => false;

    public IReadOnlyList<string> Statements(IReadOnlyList<KeyValuePair<string, int>> replicas) =>
        ["BEGIN", .. Schema.Statements, "COMMIT", .. Schema.Grants(Destination.Parse(options.Url!).User)];

    /// <summary>Does what the first start does.</summary>
    public async Task<SchemaAnswer> ApplyAsync(
        IReadOnlyList<KeyValuePair<string, int>> replicas,
        CancellationToken cancellationToken
    )
    {
        options.Timeout = s_patience;
        await using PostgresSessionStore store = new(options, time, NullLogger.Instance);
        return await store.WaitForPrimaryAsync(cancellationToken) is { } problem
            ? new(false, $"{problem}.")
            : new(true, $"the tables of format {Schema.Format} are in {Destination.Parse(options.Url!)}");
    }
}
