using System.CommandLine;
using Holdfast.Configuration;

namespace Holdfast.Cli;

/// <summary>The option <c>--wait</c>: asks the server again until the answer is good or the time is over.</summary>
internal static class WaitOption
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    public static Option<TimeSpan> Create(string description) =>
        new("--wait")
        {
            Description = description,
            HelpName = "TIME",
            CustomParser = result =>
            {
                if (!SettingFormat.TryParseDuration(result.Tokens[0].Value, TimeSpan.Zero, TimeSpan.FromDays(1), out var time))
                {
                    result.AddError("--wait needs a time with its unit, such as 30s or 15m");
                }

                return time;
            },
        };

    /// <summary>Returns the first good answer, or the last one. While there is time, a server that may be restarting is asked again.</summary>
    /// <param name="findObstacle">Why the answer is not good yet; null if it is good.</param>
    /// <param name="report">Gets each new reason to wait.</param>
    /// <param name="interval">Between two questions; two seconds by default.</param>
    public static async Task<T> AskAsync<T>(
        TimeSpan wait,
        Func<Task<T>> ask,
        Func<T, string?> findObstacle,
        Action<string> report,
        CancellationToken cancellation,
        TimeSpan? interval = null
    )
    {
        var began = TimeProvider.System.GetTimestamp();
        var pause = interval ?? s_interval;
        string? reported = null;
        while (true)
        {
            var isLast = TimeProvider.System.GetElapsedTime(began) + pause > wait;
            string? obstacle;
            try
            {
                var answer = await ask();
                obstacle = findObstacle(answer);
                if (isLast || obstacle is null)
                {
                    return answer;
                }
            }
            catch (AdminRequestException failure) when (failure.MayPass && !isLast)
            {
                obstacle = failure.Message;
            }

            if (obstacle != reported)
            {
                report(obstacle);
                reported = obstacle;
            }

            await Task.Delay(pause, TimeProvider.System, cancellation);
        }
    }
}
