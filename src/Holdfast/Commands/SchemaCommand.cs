using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Spectre.Console;

namespace Holdfast.Commands;

/// <summary>
/// <c>holdfast schema</c>: prints the keyspace and the table as CQL. <c>schema apply</c> creates them if they are missing.
/// </summary>
internal static class SchemaCommand
{
    private const int FactorMax = 100;

    public static Command Create(Terminal terminal)
    {
        var schema = Create(
            terminal, "schema", "Prints the keyspace and the table as CQL.",
            "How often the keyspace is replicated in a data centre; three times in cassandra.local_dc when not given.", isRequired: false,
            (tables, given, _) =>
            {
                foreach (string statement in tables.Statements(given))
                {
                    terminal.Output.WriteLine($"{statement};");
                }

                return Task.FromResult(ExitCode.Success);
            });
        schema.Add(Create(
            terminal, "apply", "Creates the keyspace and the table where they are missing; changes nothing that is there.",
            "How often the keyspace is replicated in a data centre; once for each.", isRequired: true,
            (tables, dataCenters, cancellation) => ApplyAsync(terminal, tables, dataCenters, cancellation)));
        return schema;
    }

    private static Command Create(
        Terminal terminal, string name, string description, string dataCenterDescription, bool isRequired,
        Func<ISchema, KeyValuePair<string, int>[], CancellationToken, Task<int>> run)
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
            ? await run(EngineChoice.SchemaFor(options, TimeProvider.System), parsed.GetValue(dataCenters) ?? [], cancellation)
            : ExitCode.BadConfiguration);
        return command;
    }

    private static async Task<int> ApplyAsync(
        Terminal terminal, ISchema schema, KeyValuePair<string, int>[] dataCenters, CancellationToken cancellation)
    {
        var answer = await schema.ApplyAsync(dataCenters, cancellation);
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
