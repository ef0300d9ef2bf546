namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>A request that can wait for a range.</summary>
internal interface IWaiter
{
    /// <summary>The deadline.</summary>
    TimeSpan Deadline { get; }

    /// <summary>When it began to wait.</summary>
    TimeSpan WaitingSince { get; set; }

    /// <summary>True while a further attempt would still fit its deadline.</summary>
    bool HasTimeAt(TimeSpan now);
}

/// <summary>
/// Ranges that no coordinator serves at a consistency level. A failed read logs a user out, so the circuit of such a range opens, and its requests
/// wait. One of them at a time is sent as a half-open trial. The first success closes the circuit.
/// </summary>
/// <remarks>
/// For the first 5 seconds, a request waits until its deadline. After that, it waits for half a second and for one trial that began after the
/// request arrived. While a host has not answered yet, it waits longer. So requests fail fast during a long outage, and none fails after its end.
/// Not thread-safe.
/// </remarks>
internal sealed class RangeCircuits<T>
    where T : class, IWaiter
{
    /// <summary>How long requests wait for their whole deadline.</summary>
    public static readonly TimeSpan ParkFor = TimeSpan.FromSeconds(5);

    /// <summary>Between the end of one trial and the next: a range without a quorum costs its coordinators 50 requests a second.</summary>
    public static readonly TimeSpan TrialPause = TimeSpan.FromMilliseconds(20);

    /// <summary>After this time without a response, another trial starts. The coordinator of the first one may hang.</summary>
    public static readonly TimeSpan TrialPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>Trials of one range at the same time.</summary>
    public const int TrialsMax = 8;

    /// <summary>
    /// After <see cref="ParkFor"/>, a request waits at least this long. In this time, a returning coordinator is connected and serves a trial.
    /// </summary>
    public static readonly TimeSpan LateWaitMin = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// After <see cref="ParkFor"/>, a request waits no longer than this, unless all trials hang.
    /// In this time, a connection that a host never answers is given up and replaced.
    /// </summary>
    public static readonly TimeSpan LateWaitMax = TimeSpan.FromSeconds(1.25);

    /// <summary>Probes do not use every consistency level. At the others, a circuit closes after this time without a request.</summary>
    public static readonly TimeSpan CloseUnusedAfter = TimeSpan.FromSeconds(10);

    private readonly SortedDictionary<(int Set, ConsistencyLevel Level), RangeCircuit> _circuits = [];
    private readonly Dictionary<ConsistencyLevel, int> _byLevel = [];

    /// <summary>Open circuits.</summary>
    public int Count => _circuits.Count;

    /// <summary>Ranges with an open circuit. A range can have one at each level.</summary>
    public int Ranges => _circuits.Count == 0 ? 0 : _circuits.Keys.DistinctBy(circuit => circuit.Set).Count();

    /// <summary>Requests that wait, trials excluded.</summary>
    public int Waiters => _circuits.Values.Sum(circuit => circuit.Waiting.Count);

    /// <summary>Open circuits at this level.</summary>
    public int CountAt(ConsistencyLevel level) => _circuits.Count == 0 ? 0 : _byLevel.GetValueOrDefault(level);

    public bool IsOpen(ReplicaSetId set, ConsistencyLevel level) =>
        _circuits.Count > 0 && _circuits.ContainsKey((set.Value, level));

    /// <summary>No coordinator served a request: opens the circuit of the range. Returns false if it was open.</summary>
    public bool TryOpen(ReplicaSetId set, ConsistencyLevel level, TimeSpan now)
    {
        bool isNew = _circuits.TryAdd((set.Value, level), new RangeCircuit(now) { NextTrial = now + TrialPause, LastAsked = now });
        _byLevel[level] = CountAt(level) + (isNew ? 1 : 0);
        return isNew;
    }

    /// <summary>Queues a request. Returns false if it has to fail, because it was a trial that failed after <see cref="ParkFor"/>.</summary>
    /// <param name="set">The range.</param>
    /// <param name="level">The level.</param>
    /// <param name="request">The request.</param>
    /// <param name="failedTrial">True if it was the trial.</param>
    /// <param name="now">The time.</param>
    /// <param name="isUndecided">True while a host that has not answered yet may serve the range.</param>
    public bool TryWait(ReplicaSetId set, ConsistencyLevel level, T request, bool failedTrial, TimeSpan now, bool isUndecided = false)
    {
        RangeCircuit circuit = _circuits[(set.Value, level)];
        circuit.LastAsked = now;
        if (failedTrial && !isUndecided && now - circuit.Since >= ParkFor && now - request.WaitingSince >= LateWaitMin)
        {
            return false;
        }

        request.WaitingSince = failedTrial ? request.WaitingSince : now;
        circuit.Waiting.Add(request);
        return true;
    }

    /// <summary>A trial failed. The next one may follow soon, and requests that have waited since before it began may fail.</summary>
    /// <param name="set">The range.</param>
    /// <param name="level">The level.</param>
    /// <param name="began">When the trial began.</param>
    /// <param name="now">The time.</param>
    /// <param name="failed">Receives requests that have to fail.</param>
    /// <param name="isUndecided">True while a host that has not answered yet may serve the range. Then no request fails.</param>
    public void TrialFailed(ReplicaSetId set, ConsistencyLevel level, TimeSpan began, TimeSpan now, List<T> failed, bool isUndecided = false)
    {
        if (!_circuits.TryGetValue((set.Value, level), out RangeCircuit? circuit))
        {
            return;
        }

        circuit.Trials = Math.Max(0, circuit.Trials - 1);
        circuit.NextTrial = now + TrialPause;
        if (now - circuit.Since >= ParkFor && !isUndecided)
        {
            TimeSpan since = TimeSpan.Min(began, now - LateWaitMin);
            Remove(circuit, failed, waiter => waiter.WaitingSince <= since);
        }
    }

    /// <summary>A coordinator serves the range. Returns false if the circuit was closed.</summary>
    public bool TryClose(ReplicaSetId set, ConsistencyLevel level, List<T> released)
    {
        if (_circuits.Count == 0 || !_circuits.Remove((set.Value, level), out RangeCircuit? circuit))
        {
            return false;
        }

        _byLevel[level]--;
        released.AddRange(circuit.Waiting);
        return true;
    }

    /// <summary>
    /// Closes circuits at levels that probes do not use, when no request has needed the range for a while. Nothing else would close them. Returns
    /// false if there was none.
    /// </summary>
    public bool CloseUnused(TimeSpan now)
    {
        List<(int Set, ConsistencyLevel Level)> over =
        [
            .. from pair in _circuits
               where !pair.Key.Level.IsLocal() && pair.Value.Waiting.Count == 0 && now - pair.Value.LastAsked >= CloseUnusedAfter
               select pair.Key,
        ];
        foreach ((int Set, ConsistencyLevel Level) range in over)
        {
            _circuits.Remove(range);
            _byLevel[range.Level]--;
        }

        return over.Count > 0;
    }

    /// <summary>The ring has changed, so that replica sets have new numbers. All requests try again.</summary>
    public void Clear(List<T> released)
    {
        released.AddRange(_circuits.Values.SelectMany(circuit => circuit.Waiting));
        _circuits.Clear();
        _byLevel.Clear();
    }

    /// <summary>A request has ended for another reason.</summary>
    public void Leave(ReplicaSetId set, ConsistencyLevel level, T request) =>
        _circuits.GetValueOrDefault((set.Value, level))?.Waiting.Remove(request);

    /// <summary>Every few milliseconds.</summary>
    /// <param name="now">The time.</param>
    /// <param name="failed">Receives requests that have to fail.</param>
    /// <param name="trials">Receives the next trial of each range.</param>
    public void Tick(TimeSpan now, List<T> failed, List<T> trials)
    {
        foreach (RangeCircuit circuit in _circuits.Values)
        {
            bool late = now - circuit.Since >= ParkFor;

            // While all trials hang, none can begin. A request that has arrived since may find the range served again.
            TimeSpan tried = circuit.Trials == 0 ? now : circuit.LastTrial - TrialPatience;
            Remove(circuit, failed, waiter => now >= waiter.Deadline || (late && waiter.WaitingSince <= TimeSpan.Min(tried, now - LateWaitMax)));
            TimeSpan due = circuit.Trials == 0 ? circuit.NextTrial : circuit.LastTrial + TrialPatience;

            // The trial is the request with the most time left. The oldest one would end before a slow response arrives.
            if (now >= due && circuit.Trials < TrialsMax && circuit.Waiting.MaxBy(waiter => waiter.Deadline) is { } trial && trial.HasTimeAt(now))
            {
                trials.Add(trial);
                circuit.Waiting.Remove(trial);
                circuit.Trials++;
                circuit.LastTrial = now;
            }
        }
    }

    private static void Remove(RangeCircuit circuit, List<T> into, Predicate<T> when)
    {
        into.AddRange(circuit.Waiting.Where(waiter => when(waiter)));
        circuit.Waiting.RemoveAll(when);
    }

    private sealed class RangeCircuit(TimeSpan since)
    {
        public TimeSpan Since { get; } = since;

        public List<T> Waiting { get; } = [];

        public TimeSpan NextTrial { get; set; }

        public TimeSpan LastTrial { get; set; }

        /// <summary>When a request last needed the range.</summary>
        public TimeSpan LastAsked { get; set; }

        public int Trials { get; set; }
    }
}
