using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>Writes messages for a person to read.</summary>
internal sealed class TextMessages(IAnsiConsole console) : IMessages
{
    public void Inform(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            console.WriteLine(line, Style.Plain);
        }
    }

    public void Warn(IEnumerable<string> warnings) => Inform(warnings.Select(warning => $"warning: {warning}"));

    public void ListErrors(IEnumerable<string> errors) => Inform(errors);

    public void Fail(string reason) => console.MarkupLineInterpolated($"[red]holdfast:[/] {reason}");
}
