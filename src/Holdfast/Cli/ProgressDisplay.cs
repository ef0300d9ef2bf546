using Holdfast.Engines.Features;
using Holdfast.Health;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>Shows the progress of a copy: a bar on a terminal, or else a line on standard error for each tenth.</summary>
internal static class ProgressDisplay
{
    /// <summary>For a copy of bytes.</summary>
    public static Task<T> ShowAsync<T>(Terminal terminal, string what, Func<Action<CopyProgress>, Task<T>> copy) =>
        ShowAsync(terminal, what, ShortSize.Format, report => copy(progress => report(progress.BytesDone, progress.BytesTotal)));

    /// <param name="amount">Puts the total into words.</param>
    /// <param name="copy">Reports what is done, and the total.</param>
    public static Task<T> ShowAsync<T>(
        Terminal terminal,
        string what,
        Func<long, string> amount,
        Func<Action<long, long>, Task<T>> copy
    )
    {
        var capabilities = terminal.Screen.Profile.Capabilities;
        if (!terminal.IsOutputWatched || !capabilities.Ansi)
        {
            return copy(CreateLines(terminal.Error, what, amount));
        }

        capabilities.Interactive = true; // Spectre draws no bar otherwise, although a bar needs no keyboard
        return ShowBarAsync(terminal.Screen, what, amount, copy);
    }

    internal static Action<long, long> CreateLines(IAnsiConsole console, string what, Func<long, string> amount)
    {
        long shown = -1;
        return (done, total) =>
        {
            var tenths = total == 0 ? 10 : done * 10 / total;
            if (tenths > shown)
            {
                shown = tenths;
                console.WriteLine($"{what}: {tenths * 10} % of {amount(total)}");
            }
        };
    }

    private static Task<T> ShowBarAsync<T>(
        IAnsiConsole screen,
        string what,
        Func<long, string> amount,
        Func<Action<long, long>, Task<T>> copy
    ) =>
        screen
            .Progress()
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
            .StartAsync(context =>
            {
                ProgressTask? bar = null; // a copy that is refused shows none
                return copy(
                    (done, total) =>
                    {
                        bar ??= context.AddTask($"{what} of {amount(total)}");
                        (bar.MaxValue, bar.Value) = (Math.Max(1, total), done);
                    }
                );
            });
}
