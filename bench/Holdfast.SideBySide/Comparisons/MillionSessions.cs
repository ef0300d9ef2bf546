using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>Large stores after a crash, beside Redis: the start, the memory, random reads, and reads beside writes.</summary>
internal sealed class MillionSessions(ComparisonRun run)
{
    private const int FirstRounds = 3;
    private const int BusyRounds = 8;
    private const int HotSessions = 1000;
    private const int HotRate = 2000;

    private static readonly TimeSpan s_restPatience = TimeSpan.FromSeconds(20);
    private static readonly TimeProvider s_time = TimeProvider.System;

    private readonly RunSettings _settings = run.Settings(rounds: 15, seconds: 1);
    private readonly List<Restart> _restarts = [];
    private readonly List<string> _memoryRows = [];
    private readonly List<string> _readRows = [];
    private readonly List<string> _busyRows = [];

    public async Task RunAsync()
    {
        foreach (var size in run.Sizes.Order())
        {
            await MeasureAsync(new SessionSet(size, run.Sessions.ValueBytes, seed: 1));
        }

        var document = run.Begin("Millions of sessions", _settings, Method());
        document.Table(
            "The start after a crash",
            "server | sessions | first answer, s | to the smallest store | first GETs/s | their p99 ms | then at rest after",
            _restarts.Select(RestartRow)
        );
        document.Table("Resident memory", "server | sessions | after the reads, MiB | peak since the start, MiB", _memoryRows);
        document.Table(
            "Random GET",
            "server | sessions | requests/s | least–greatest | to Redis | CPU µs/request | p99 ms | read from the disk, MiB | compaction, CPU s",
            _readRows
        );
        document.Table(
            "GET from the cache while writes and compactions run",
            "server | p99 ms without writes | p99 ms with writes | p50 ms with writes | writes/s | compaction, CPU s",
            _busyRows
        );
        await run.SaveAsync("millions", document);
    }

    private async Task MeasureAsync(SessionSet sessions)
    {
        await using var starter = run.NewStarter();
        OrderedDictionary<string, Func<Task<Contestant>>> starts = [];
        if (run.Has("redis-server"))
        {
            await FillAndKillAsync(await starter.RedisAsync(Starter.Redis, "redis-server", rewritesLog: true), sessions);

            // A rewrite of the log after the start would fall into the turns of the others.
            starts.Add(Starter.Redis, () => starter.RedisAsync(Starter.Redis, "redis-server"));
        }

        // Filling is slow, so the other builds start from a copy of the first build's data folder.
        await FillAndKillAsync(await starter.HoldfastAsync(run.Builds[0], Dialect.Redis), sessions);
        foreach (var build in run.Builds.Skip(1))
        {
            Tool.Run("cp", "-a", Path.Combine(starter.DataOf(run.Builds[0].Name), "data"), starter.DataOf(build.Name));
        }

        Tool.Run("sync", "--file-system", run.Folder);
        foreach (var build in run.Builds)
        {
            starts.Add(build.Name, () => starter.HoldfastAsync(build, Dialect.Redis));
        }

        List<Contestant> all = [];
        foreach (var (name, start) in starts)
        {
            PageCache.Load(starter.DataOf(name));
            all.Add(await RestartAsync(start, sessions));
        }

        ReadAtRandom(all, sessions, LoadFiles);
        if (sessions.Count == run.Sizes.Max())
        {
            foreach (var contestant in all)
            {
                LoadFiles(contestant);
                await ReadBesideWritesAsync(contestant, sessions);
                await contestant.KillAsync(); // Its compactions would fall into the turn of the next.
            }
        }

        void LoadFiles(Contestant contestant)
        {
            if (contestant.Name != Starter.Redis) // It reads its files only at its start.
            {
                PageCache.Load(starter.DataOf(contestant.Name));
            }
        }
    }

    private static async Task FillAndKillAsync(Contestant contestant, SessionSet sessions)
    {
        var began = s_time.GetTimestamp();
        Generator.Fill(contestant, sessions, batch: 64);
        await contestant.KillAsync();
        ComparisonRun.Say(
            $"{contestant.Name} took {sessions.Count:N0} sessions in {s_time.GetElapsedTime(began).TotalSeconds:F0} s."
        );
    }

    private async Task<Contestant> RestartAsync(Func<Task<Contestant>> start, SessionSet sessions)
    {
        var began = s_time.GetTimestamp();
        var contestant = await start();
        var took = s_time.GetElapsedTime(began);
        var first = Generator.Of(sessions, Operation.GetHit)(contestant, _settings.RoundLength * FirstRounds, round: -1);
        ComparisonRun.Say($"{contestant.Name} started in {took.TotalSeconds:F2} s, then had a p99 of {first.P99Ms:F1} ms.");
        var rest = contestant.Rest(s_restPatience) is { } waited
            ? $"{waited.TotalSeconds:F0} s"
            : $"over {s_restPatience.TotalSeconds} s";
        _restarts.Add(new Restart(contestant.Name, sessions.Count, took, first, rest));
        return contestant;
    }

    private void ReadAtRandom(List<Contestant> all, SessionSet sessions, Action<Contestant> loadFiles)
    {
        // Either of these makes one build look slower than another.
        var disturbances = all.ToDictionary(one => one, _ => new List<(long DiskBytes, TimeSpan Compaction)>());
        var rounds = ComparisonRun.Measure("Random GET", all, _settings, Read).Rounds;
        foreach (var contestant in all)
        {
            var name = contestant.Name;
            var (residentMiB, peakMiB) = (contestant.Resident("VmRSS") >> 20, contestant.Resident("VmHWM") >> 20);
            _memoryRows.Add($"{name} | {sessions.Count:N0} | {residentMiB:N0} | {peakMiB:N0}");
            var (rate, measured) = (rounds.Figures(name, s => s.Rate), disturbances[contestant][^_settings.Rounds..]);
            _readRows.Add(
                $"{name} | {sessions.Count:N0} | {rate.Median:N0} | {rate.Least:N0}–{rate.Greatest:N0} "
                    + $"| {Document.Share(rounds, name, Starter.Redis)} | {rounds.Figures(name, s => s.ProcessorUs).Median:F1} "
                    + $"| {rounds.Figures(name, s => s.P99Ms).Median:F2} | {measured.Sum(one => one.DiskBytes) >> 20:N0} "
                    + $"| {measured.Sum(one => one.Compaction.TotalSeconds):F1}"
            );
        }

        Sample Read(Contestant contestant, TimeSpan length, int round)
        {
            loadFiles(contestant);
            var (diskBytes, compaction) = (contestant.DiskReadBytes, contestant.CompactionTime);
            var sample = Generator.Of(sessions, Operation.GetHit)(contestant, length, round);
            disturbances[contestant].Add((contestant.DiskReadBytes - diskBytes, contestant.CompactionTime - compaction));
            return sample;
        }
    }

    private async Task ReadBesideWritesAsync(Contestant contestant, SessionSet sessions)
    {
        var hot = new SessionSet(Math.Min(HotSessions, sessions.Count), sessions.ValueBytes, seed: 1);
        _ = Generator.Of(hot, Operation.GetHit)(contestant, _settings.RoundLength / 2, round: 0); // Brings them into the cache.
        var read = Generator.Of(hot, Operation.GetHit, rate: HotRate);
        var quiet = read(contestant, _settings.RoundLength, round: 1);

        var length = _settings.RoundLength * BusyRounds;
        var before = contestant.CompactionTime;
        var writing = Task.Run(() => Generator.Of(sessions, Operation.Post)(contestant, length, round: 2));
        var busy = read(contestant, length, round: 3);
        var writes = await writing;
        var compaction = contestant.Name == Starter.Redis ? "–" : $"{(contestant.CompactionTime - before).TotalSeconds:F1}";
        _busyRows.Add(
            $"{contestant.Name} | {quiet.P99Ms:F2} | {busy.P99Ms:F2} | {busy.P50Ms:F2} | {writes.Rate:N0} | {compaction}"
        );
    }

    private string RestartRow(Restart restart)
    {
        var smallest = _restarts.First(other => other.Name == restart.Name);
        return $"{restart.Name} | {restart.Sessions:N0} | {restart.Took.TotalSeconds:F2} | {restart.Took / smallest.Took:F1} "
            + $"| {restart.First.Rate:N0} | {restart.First.P99Ms:F1} | {restart.Rest}";
    }

    private string Method()
    {
        var seconds = _settings.RoundLength.TotalSeconds;
        return $"""
            `bench/run millions`. Each server gets sessions of 1 KiB of random bytes through the Redis protocol, and `kill -9`
            right after the last. Redis has `appendfsync always` and rewrites its log until then. Holdfast has its default
            caches. Further builds of Holdfast start from a copy of the first one's files. Holdfast.Load checks every reply.

            - The start is measured once, from the command to the first answer to a `GET`. The files are read into the page
              cache before it, and again before each later turn of Holdfast. That cache does not count as resident memory.
            - The *first GETs* come from 32 clients in the {seconds * FirstRounds:0.##} s after that answer. The next server
              starts when this one is at rest.
            - *Random GET* then draws evenly from all sessions, with 32 clients.
            - Last, in the largest store, {HotRate:N0} GETs a second go to {HotSessions:N0} sessions. Their latency counts from
              the moment they were due. For {seconds * BusyRounds:0.##} s, 32 more clients write to all sessions as fast as they
              can.
            """;
    }

    private sealed record Restart(string Name, int Sessions, TimeSpan Took, Sample First, string Rest);
}
