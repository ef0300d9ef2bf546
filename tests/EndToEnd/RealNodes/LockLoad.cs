namespace Holdfast.Acceptance.RealNodes;

/// <summary>A client of each instance takes one lock again and again. It never has two owners.</summary>
internal sealed class LockLoad(IReadOnlyList<Uri> instances) : ILoad
{
    private const string Release =
        "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) else return 0 end";
    private const int LeaseMilliseconds = 10_000;

    private readonly Lock _gate = new();
    private TimeSpan _ownedUntil;
    private int _taken;
    private int _runs;
    private int _tokens;

    public string Name => "Holdfast, lock";

    public bool IsAtomic => true;

    public async Task<Tally> RunAsync(CancellationToken stop)
    {
        Tally tally = new();
        string key = $"{RealSite.AtomicPrefix}lock-{++_runs}";
        _taken = 0;
        await Task.WhenAll(instances.Select(instance => CompeteAsync(instance, key, tally, stop)));
        if (_taken == 0)
        {
            tally.Wrong.Enqueue("nobody got the lock");
        }

        return tally;
    }

    private async Task CompeteAsync(Uri instance, string key, Tally tally, CancellationToken stop)
    {
        await using CountedRedis redis = await CountedRedis.ConnectAsync(instance, tally);
        Random random = new(TestRun.Seed + instance.Port);
        while (!stop.IsCancellationRequested)
        {
            string token = $"{Interlocked.Increment(ref _tokens)}";
            TimeSpan leaseEnd = RunClock.Now + TimeSpan.FromMilliseconds(LeaseMilliseconds);
            string? taken = await redis.AskAsync("SET", key, token, "NX", "PX", $"{LeaseMilliseconds}");
            if (taken == "+OK")
            {
                await HoldAsync(leaseEnd, tally);
            }

            // Also after a refusal, which must not have stored the token, and after an error, which may have.
            string? released = await redis.AskAsync("EVAL", Release, "1", key, token);
            if (taken == "+OK" && released == ":0" && RunClock.Now < leaseEnd)
            {
                tally.Stale.Enqueue($"{RunClock.Now}: the owner was told that it did not have the lock");
            }
            else if (taken == "$-1" && released == ":1")
            {
                tally.Stale.Enqueue($"{RunClock.Now}: SET NX was refused, but took the lock");
            }

            await RunClock.WaitAsync(random.NextDouble() * 0.6);
        }
    }

    private async Task HoldAsync(TimeSpan leaseEnd, Tally tally)
    {
        lock (_gate)
        {
            if (RunClock.Now < _ownedUntil && RunClock.Now < leaseEnd)
            {
                tally.Stale.Enqueue($"{RunClock.Now}: the lock has two owners");
            }

            _ownedUntil = leaseEnd;
            _taken++;
        }

        await RunClock.WaitAsync(0.2);
        lock (_gate)
        {
            if (_ownedUntil == leaseEnd)
            {
                _ownedUntil = TimeSpan.Zero;
            }
        }
    }
}
