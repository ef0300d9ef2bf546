using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Holdfast.Configuration;
using Holdfast.Engines.Features;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>
/// <c>holdfast schema</c>: prints the statements that create the tables. <c>schema apply</c> creates them if they are missing.
/// </summary>
internal static class SchemaCommand
{
    private const int FactorMax = 100;

    public static Command Create(Terminal terminal)
    {
        var schema = Create(
            terminal, "schema", "Prints the statements that create the tables: SQL and grants for PostgreSQL, CQL for Cassandra.",
            "The number of replicas in a data centre of Cassandra. By default, three in cassandra.local_dc.", isRequired: false,
            (tables, given, _) =>
            {
                foreach (string statement in tables.Statements(given))
                {
                    terminal.Output.WriteLine($"{statement};");
                }

                return Task.FromResult(ExitCode.Success);
            });
        schema.Add(Create(
            terminal, "apply", "Creates the tables, and Cassandra's keyspace, where they are missing; changes nothing that is there.",
            "The number of replicas in a data centre. On Cassandra, give it once for each data centre.", isRequired: true,
            async (tables, dataCenters, cancellation) => Report(terminal, await tables.ApplyAsync(dataCenters, cancellation))));
        return schema;
    }

    private static Command Create(
        Terminal terminal, string name, string description, string dataCenterDescription, bool isRequired,
        Func<ISchema, KeyValuePair<string, int>[], CancellationToken, Task<int>> run)
    {
        Option<KeyValuePair<string, int>[]> dataCenters = new("--dc")
        {
            Description = dataCenterDescription,
            HelpName = "NAME=REPLICAS",
            AllowMultipleArgumentsPerToken = true,
            CustomParser = Parse,
        };
        var command = ConfigCommand.AddOptions(new(name, description) { dataCenters });
        command.SetAction(async (parsed, cancellation) =>
        {
            if (ConfigCommand.Load(terminal, parsed) is not { Options: var options })
            {
                return ExitCode.BadConfiguration;
            }

            var (schema, given) = (EngineChoice.SchemaFor(options, TimeProvider.System), parsed.GetValue(dataCenters) ?? []);
            if (!schema.HasDataCenters && given.Length > 0)
            {
                return terminal.Fail("--dc is for Cassandra: remove it.", ExitCode.Failure);
            }

            return schema.HasDataCenters && isRequired && given.Length == 0
                ? terminal.Fail("Option '--dc' is required for Cassandra, such as --dc eqiad=3.", ExitCode.Failure)
                : await run(schema, given, cancellation);
        });
        return command;
    }

    private static int Report(Terminal terminal, SchemaAnswer answer)
    {
        if (!answer.IsReady)
        {
            return terminal.Fail(answer.Text, ExitCode.Failure);
        }

        terminal.Output.MarkupLineInterpolated($"[green]ready[/] {answer.Text}");
        return ExitCode.Success;
    }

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
