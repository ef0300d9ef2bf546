using System.CommandLine;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Move;
using Holdfast.Move.Checks;
using Holdfast.Move.Old;
using Holdfast.Options;
using Holdfast.Storage;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary><c>holdfast move check</c>: lists the old store's commands and keys that Holdfast cannot take. It needs no server.</summary>
internal static class MoveCheckCommand
{
    public static Command Create(Terminal terminal)
    {
        Argument<string?> url = new("URL")
        {
            Description = $"The old store, such as {RedisUrl.Example}. By default, the setting move.from.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Command check = new("check", "Inspects your old Redis, and lists what would not work in Holdfast. Changes nothing.")
        {
            url,
        };
        check.SetAction(
            async (parsed, _) =>
            {
                if (RedisUrl.TryParse(parsed.GetValue(url), out var mistake) is null && mistake is not null)
                {
                    return terminal.Fail($"{mistake}.", ExitCode.BadConfiguration);
                }

                (string, string, string)[] given = parsed.GetValue(url) is { } text
                    ? [(url.Name, SettingOption.From.Path, text)]
                    : [];
                return ConfigCommand.Load(terminal, parsed, arguments: given) is { } configuration
                    ? await RunAsync(terminal, configuration)
                    : ExitCode.BadConfiguration;
            }
        );
        return ConfigCommand.AddOptions(check);
    }

    private static async Task<int> RunAsync(Terminal terminal, LoadedConfiguration configuration)
    {
        var options = configuration.Options;
        if (options.Move.From is not { } url)
        {
            return terminal.Fail(
                $"name the old store, as in 'holdfast move check {RedisUrl.Example}'.",
                ExitCode.BadConfiguration
            );
        }

        var time = TimeProvider.System;
        var engine = EngineChoice.For(options, time);
        var intake = Intake.Of(options.Limits, options.Redis, engine.Capabilities.Store.WhyUnsupported);
        try
        {
            await using OldStore old = new(
                RedisUrl.Parse(url),
                options.Move,
                intake.MostValueBytes,
                () => time.GetUtcNow().ToUnixTimeMilliseconds(),
                time
            );
            var report = await new MoveCheck(old, intake, options, AccessControl.Create(options.Access, time), time).RunAsync();
            Write(terminal.Output, report, engine.Name);
            WriteConfiguration(terminal.Output, ProposedSetting.AddTo(configuration, report.Settings));
            return report.Problems.Count == 0 ? ExitCode.Success : ExitCode.Failure;
        }
        catch (Exception failure) when (failure is StoreFailedException or IOException)
        {
            return terminal.Fail($"{failure.Message.TrimEnd('.')}.", ExitCode.Failure);
        }
    }

    private static void Write(IAnsiConsole console, CheckReport report, string engine)
    {
        console.WriteLine($"old store  {report.Store}");
        if (report.Keys is { } keys)
        {
            var types = string.Join(", ", report.Types.Select(type => Invariant($"{type.Key} {type.Value:N0}")));
            console.WriteLine(Invariant($"keys       {keys:N0}"));
            console.WriteLine(
                types.Length == 0
                    ? "sampled    none"
                    : Invariant($"sampled    {types}; the largest has {report.LargestBytes:N0} bytes")
            );
            console.WriteLine($"supported  {string.Join(", ", report.Offered)}");
        }

        console.WriteLine();
        report.Notes.ForEach(note => console.WriteLine($"note: {note}"));
        report.Problems.ForEach(problem => console.WriteLine($"would not work: {problem}", new Style(Color.Red)));
        console.WriteLine();
        console.WriteLine(
            report.Problems.Count == 0
                ? $"Nothing was found that would not work on {engine}. Read the notes."
                : $"Not all of it works on {engine}."
        );
    }

    private static void WriteConfiguration(IAnsiConsole console, IEnumerable<string> lines)
    {
        console.WriteLine();
        console.WriteLine(
            "# The configuration to use. Save it from this line on, and start with 'holdfast serve --config FILE'."
        );
        lines.ToList().ForEach(console.WriteLine);
    }
}
