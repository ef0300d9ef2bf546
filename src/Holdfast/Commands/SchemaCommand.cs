using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Holdfast.Cassandra;
using Holdfast.Configuration;
using Holdfast.Cql;
using Holdfast.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Spectre.Console;

namespace Holdfast.Commands;

/// <summary>
/// <c>holdfast schema</c>: prints the keyspace and the table as CQL. <c>schema apply</c> creates them if they are missing.
/// </summary>
internal static class SchemaCommand
{
    private const int FactorMax = 100;
    private static readonly TimeSpan s_reachMin = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_applyMax = TimeSpan.FromMinutes(2);

    public static Command Create(Terminal terminal)
    {
        var schema = Create(
            terminal, "schema", "Prints the keyspace and the table as CQL.",
            "How often the keyspace is replicated in a data centre; three times in cassandra.local_dc when not given.", isRequired: false,
            (_, cassandra, given, _) =>
            {
                foreach (string statement in Statements(cassandra, given.Length > 0 ? given : [new(cassandra.LocalDataCenter ?? "datacenter1", 3)]))
                {
                    terminal.Output.WriteLine($"{statement};");
                }

                return Task.FromResult(ExitCode.Success);
            });
        schema.Add(Create(
            terminal, "apply", "Creates the keyspace and the table where they are missing; changes nothing that is there.",
            "How often the keyspace is replicated in a data centre; once for each.", isRequired: true,
            (options, cassandra, dataCenters, cancellation) => ApplyAsync(terminal, options, cassandra, dataCenters, cancellation)));
        return schema;
    }

    private static Command Create(
        Terminal terminal, string name, string description, string dataCenterDescription, bool isRequired,
        Func<HoldfastOptions, CassandraOptions, KeyValuePair<string, int>[], CancellationToken, Task<int>> run)
    {
        var file = ConfigCommand.FileOption();
        Option<KeyValuePair<string, int>[]> dataCenters = new("--dc")
        {
            Description = dataCenterDescription,
            HelpName = "NAME=REPLICAS",
            AllowMultipleArgumentsPerToken = true,
            Required = isRequired,
            CustomParser = Parse,
        };
        Command command = new(name, description) { file, dataCenters };
        command.SetAction(async (parsed, cancellation) => ConfigCommand.Load(terminal, parsed.GetValue(file)) is { Options: var options }
            ? await run(options, options.Cassandra ?? new CassandraOptions(), parsed.GetValue(dataCenters) ?? [], cancellation)
            : ExitCode.BadConfiguration);
        return command;
    }

    private static async Task<int> ApplyAsync(
        Terminal terminal, HoldfastOptions options, CassandraOptions cassandra, KeyValuePair<string, int>[] dataCenters, CancellationToken cancellation)
    {
        await using CqlCluster cluster = new(StoreFactory.Cluster(options, cassandra), [], TimeProvider.System, NullLoggerFactory.Instance, null);
        cluster.Start();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation);

        // Connecting, the login and reading the topology may each take the time to connect.
        var patience = cassandra.ConnectTimeout * 3 > s_reachMin ? cassandra.ConnectTimeout * 3 : s_reachMin;
        either.CancelAfter(patience);
        SchemaResult result;
        try
        {
            // A data centre that the cluster does not have would get a keyspace that stores nothing there: said before anything is created.
            await SchemaInstaller.ReachAsync(cluster, TimeProvider.System, either.Token);
            if (dataCenters.Select(pair => pair.Key).Except(cluster.Topology!.DataCenters).ToList() is { Count: > 0 } unknown)
            {
                return terminal.Fail(
                    $"the cluster has no data centre {string.Join(", ", unknown)}; it has {string.Join(", ", cluster.Topology.DataCenters)}.",
                    ExitCode.Failure);
            }

            patience += s_applyMax;
            either.CancelAfter(patience);
            result = await SchemaInstaller.InstallAsync(cluster, Statements(cassandra, dataCenters), TimeProvider.System, either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return terminal.Fail($"not done within {patience.TotalSeconds:0} s: {cluster.DescribeUnreachable()}", ExitCode.Failure);
        }

        if (result.Problem is { } problem)
        {
            return terminal.Fail(problem, ExitCode.Failure);
        }

        var agreement = result.HostsBehind.Count == 0
            ? "and every node agrees on the schema"
            : $"but not yet on {string.Join(", ", result.HostsBehind)}. A host that is down gets the schema when it starts";
        terminal.Output.MarkupLineInterpolated($"[green]ready[/] {cassandra.Keyspace}.{cassandra.Table} is there, {agreement}");
        return ExitCode.Success;
    }

    private static string[] Statements(CassandraOptions cassandra, IReadOnlyCollection<KeyValuePair<string, int>> dataCenters) =>
        [SchemaText.Keyspace(cassandra.Keyspace, dataCenters), SchemaText.Table(cassandra.Keyspace, cassandra.Table)];

    private static KeyValuePair<string, int>[] Parse(ArgumentResult result)
    {
        Dictionary<string, int> parsed = new(StringComparer.Ordinal);
        foreach (Token token in result.Tokens)
        {
            int at = token.Value.LastIndexOf('=');
            if (at <= 0 || !int.TryParse(token.Value.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int factor)
                || factor is < 1 or > FactorMax)
            {
                result.AddError($"--dc needs NAME=REPLICAS such as eqiad=3, not '{token.Value}'");
            }
            else
            {
                parsed[token.Value[..at]] = factor;
            }
        }

        return [.. parsed];
    }
}
