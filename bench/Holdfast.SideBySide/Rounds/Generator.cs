using Holdfast.Load.Engine;
using Holdfast.Load.Measuring;
using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;

namespace Holdfast.SideBySide.Rounds;

/// <summary>Load from Holdfast.Load, which checks every answer. A wrong one ends the run.</summary>
internal static class Generator
{
    private static readonly TimeSpan s_fillPatience = TimeSpan.FromMinutes(30);

    /// <summary>With a rate of 0, each client asks again as soon as it has its answer.</summary>
    public static Workload Of(
        SessionSet sessions,
        Operation operation,
        int clients = 32,
        double rate = 0,
        int requestsPerConnection = 0
    ) =>
        (contestant, length, round) =>
        {
            var plan = new LoadPlan(contestant.Port, contestant.Dialect, operation, sessions, length)
            {
                Connections = clients,
                Rate = rate,
                WaitsForReplica = contestant.Name == Starter.ReplicatedRedis,
                RequestsPerConnection = requestsPerConnection,
                DrawSeed = SessionSet.Mix((ulong)round),
            };
            var before = contestant.ProcessorTime;
            var load = Offer(contestant, plan);
            return new Sample(
                load.AllRequests,
                contestant.ProcessorTime - before,
                load.RequestsPerSecond,
                load.Latency.PercentileMs(50),
                load.Latency.PercentileMs(99)
            )
            {
                P999Ms = load.Latency.PercentileMs(99.9),
            };
        };

    public static void Fill(Contestant contestant, SessionSet sessions, Operation operation = Operation.Fill, int batch = 1)
    {
        var plan = new LoadPlan(contestant.Port, contestant.Dialect, operation, sessions, s_fillPatience) { Batch = batch };
        if (Offer(contestant, plan).AllRequests * batch < sessions.Count)
        {
            throw new InvalidOperationException(
                $"{contestant.Name} did not take {sessions.Count:N0} sessions in {s_fillPatience}."
            );
        }
    }

    private static LoadResult Offer(Contestant contestant, LoadPlan plan)
    {
        var result = LoadLoop.Run(plan, TimeProvider.System);
        if (result.Errors > 0)
        {
            throw new InvalidOperationException(
                $"{contestant.Name} answered {plan.Operation} wrongly {result.Errors} times, first: {result.FirstError}"
            );
        }

        return result;
    }
}
