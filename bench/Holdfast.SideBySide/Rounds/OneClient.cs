using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Restarts;

namespace Holdfast.SideBySide.Rounds;

/// <summary>Load from one client, which sends one command at a time.</summary>
internal static class OneClient
{
    /// <param name="next">Returns commands that belong together, with spaces between their words. None end the round.</param>
    /// <param name="ask">Sends a command, and checks its reply.</param>
    public static Sample Run(Contestant contestant, TimeSpan length, Func<string[]> next, Action<BlockingRedis, string[]> ask)
    {
        using BlockingRedis client = new(contestant.Port);
        List<double> tookMs = [];
        var time = TimeProvider.System;
        var (before, began) = (contestant.ProcessorTime, time.GetTimestamp());
        while (time.GetElapsedTime(began) < length && next() is [_, ..] commands)
        {
            foreach (var command in commands)
            {
                var sent = time.GetTimestamp();
                ask(client, command.Split(' '));
                tookMs.Add(time.GetElapsedTime(sent).TotalMilliseconds);
            }
        }

        var rate = tookMs.Count / time.GetElapsedTime(began).TotalSeconds;
        tookMs.Sort();
        return new(
            tookMs.Count,
            contestant.ProcessorTime - before,
            rate,
            tookMs[tookMs.Count / 2],
            tookMs[tookMs.Count * 99 / 100]
        );
    }
}
