using Holdfast.Engines.Features;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Commands;

/// <summary>Shows the progress of a copy: a bar on a terminal, or else a line on standard error for each tenth.</summary>
internal static class ProgressDisplay
{
    public static Task ShowAsync(Terminal terminal, string what, Func<Action<CopyProgress>, Task> copy)
    {
        var capabilities = terminal.Screen.Profile.Capabilities;
        if (!terminal.IsOutputWatched || !capabilities.Ansi)
        {
            return copy(CreateLines(terminal.Error, what));
        }

        capabilities.Interactive = true; // Spectre draws no bar otherwise, although a bar needs no keyboard
        return ShowBarAsync(terminal.Screen, what, copy);
    }

    internal static Action<CopyProgress> CreateLines(IAnsiConsole console, string what)
    {
        long shown = -1;
        return progress =>
        {
            var tenths = progress.BytesTotal == 0 ? 10 : progress.BytesDone * 10 / progress.BytesTotal;
            if (tenths > shown)
            {
                shown = tenths;
                console.WriteLine($"{what}: {tenths * 10} % of {Size(progress.BytesTotal)}");
            }
        };
    }

    private static Task ShowBarAsync(IAnsiConsole screen, string what, Func<Action<CopyProgress>, Task> copy) =>
        screen
            .Progress()
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
            .StartAsync(context =>
            {
                ProgressTask? bar = null; // a copy that is refused shows none
                return copy(progress =>
                {
                    bar ??= context.AddTask($"{what} of {Size(progress.BytesTotal)}", maxValue: Math.Max(1, progress.BytesTotal));
                    bar.Value = progress.BytesDone;
                });
            });

    private static string Size(long bytes) => Invariant($"{bytes / (1024.0 * 1024.0):0.0} MiB");
}
