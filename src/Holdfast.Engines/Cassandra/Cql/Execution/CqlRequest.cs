using System.Diagnostics;
using System.Threading.Tasks.Sources;
using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Microsoft.Extensions.ObjectPool;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// One request from its start to its result. Pooled. Everything is under the lock except the result, which is set after the lock is released.
/// </summary>
internal sealed class CqlRequest : IValueTaskSource<CqlResult>, IWaiter, IDeferredAction
{
    private const int DescribedMax = 6;

    private readonly ObjectPool<CqlRequest> _pool;
    private readonly bool _completeInline;
    private readonly List<Coordinator> _tried = [];
    private readonly CqlOutput _valueBytes = new();
    private ManualResetValueTaskSourceCore<CqlResult> _source;
    private CancellationTokenRegistration _cancellation;
    private RequestExecutor? _executor;
    private CqlResult _result;

    public CqlRequest(ObjectPool<CqlRequest> pool, bool completeInline)
    {
        _pool = pool;
        _completeInline = completeInline;
    }

    public CqlStatement Statement { get; private set; } = null!;

    /// <summary>The number of the statement, the same on every connection.</summary>
    public int StatementNumber { get; private set; }

    /// <summary>The caller's values, for the request's name in log lines. Attempts send <see cref="ValueBytes"/>.</summary>
    public ICqlValues Values { get; private set; } = null!;

    /// <summary>The serialized values. The memory belongs to this request until the caller has the result.</summary>
    public ReadOnlySpan<byte> ValueBytes => _valueBytes.WrittenSpan;

    public long? Timestamp { get; private set; }

    public long Token { get; private set; }

    public DeadlinePlan Plan { get; private set; }

    /// <summary>The rest of the caller's deadline; null if the caller has none.</summary>
    public TimeSpan? Within { get; private set; }

    /// <summary>The span of the caller; null if the request is not traced.</summary>
    public Activity? Caller { get; set; }

    /// <summary>Attempts that were sent so far.</summary>
    public int Attempts { get; set; }

    /// <summary>Those of the <see cref="Attempts"/> that may have reached replicas. Each one after the first needs the budget.</summary>
    public int CostlyAttempts { get; set; }

    /// <summary>The budget that has paid for its newest attempt; null if none has.</summary>
    public AttemptBudget? PaidBy { get; set; }

    /// <summary>True if the budget has refused it an attempt since the last one was sent.</summary>
    public bool LacksBudget { get; set; }

    /// <summary>When the newest attempt was sent.</summary>
    public TimeSpan LastSent { get; set; }

    /// <summary>True if it began during a <see cref="LongOutage"/>.</summary>
    public bool IsInLongOutage { get; set; }

    public RequestKind Kind { get; private set; }

    public ReplicaSetId Set { get; set; }

    public RequestState State { get; set; }

    /// <summary>Attempts without a response, the newest last. The first response wins.</summary>
    public List<CqlAttempt> Out { get; } = [];

    /// <summary>A coordinator that has just served the range. It is asked first.</summary>
    public Coordinator? Preferred { get; set; }

    /// <summary>Coordinators that answered Unavailable or IsBootstrapping since the last wait.</summary>
    public int Unavailables { get; set; }

    /// <summary>Retries since the last wait. Speculative attempts do not count.</summary>
    public int Retries { get; set; }

    /// <summary>Attempts of a write that ended with an error that does not say that replicas are down.</summary>
    public int WriteErrors { get; private set; }

    /// <summary>True if at least half of the failures are <see cref="WriteErrors"/>. Reads of the range may work.</summary>
    public bool FailsAsWrite => WriteErrors > 0 && WriteErrors * 2 >= Failures.Count;

    /// <summary>The pauses that it has had as a failing write.</summary>
    public int Pauses { get; set; }

    /// <summary>The end of the last of its <see cref="Pauses"/>.</summary>
    public TimeSpan PausedUntil { get; set; }

    /// <summary>It is the half-open trial of an open circuit, since <see cref="TrialBegan"/>.</summary>
    public bool IsTrial { get; set; }

    /// <summary>True for a write whose first attempt may exceed the limits of a connection, to show that its data centre is not lost.</summary>
    public bool ProvesQuorum { get; set; }

    public TimeSpan TrialBegan { get; set; }

    /// <summary>The last error message of a coordinator.</summary>
    public string? LastError { get; private set; }

    /// <summary>True if the last failure was a timeout.</summary>
    public bool LastTimedOut => Failures is [.., { Result: AttemptOutcome.AttemptTimeout }];

    /// <summary>Failed attempts, in their order.</summary>
    public List<FailedAttempt> Failures { get; } = [];

    public short Version => _source.Version;

    public bool IsDone => State == RequestState.Done;

    TimeSpan IWaiter.Deadline => Plan.Deadline;

    TimeSpan IWaiter.WaitingSince { get; set; }

    bool IWaiter.HasTimeAt(TimeSpan now) => Plan.HasTimeAt(now);

    public void Begin(CqlStatement statement, int number, ICqlValues values, long token, long? timestamp, TimeSpan? within)
    {
        RequestWriter.Values(_valueBytes, values);
        Within = within;
        Statement = statement;
        StatementNumber = number;
        Values = values;
        Token = token;
        Timestamp = timestamp;
        Kind = statement.Consistency.IsLocal()
            ? timestamp is null ? RequestKind.LocalRead : RequestKind.LocalWrite
            : timestamp is null ? RequestKind.GlobalRead : RequestKind.GlobalWrite;
        State = RequestState.New;
    }

    /// <param name="now">The present moment.</param>
    /// <param name="longest">The cluster's deadline. The statement or the caller may have a shorter one.</param>
    public void Started(TimeSpan now, TimeSpan longest)
    {
        Plan = new DeadlinePlan(now, TimeSpan.Min(longest, TimeSpan.Min(Statement.Deadline ?? longest, Within ?? longest)));
    }

    /// <summary>Watches the caller's token. Must be called before the caller gets the task.</summary>
    public void Watch(RequestExecutor executor, CancellationToken cancellationToken)
    {
        _executor = executor;
        _cancellation = cancellationToken.UnsafeRegister(static state => ((CqlRequest)state!).GiveUp(), this);
    }

    /// <summary>The request is over: attempts that are still out go on as overtaken attempts.</summary>
    /// <param name="servedBy">The coordinator that served the request; null if none did.</param>
    public void DetachAttempts(Coordinator? servedBy)
    {
        foreach (CqlAttempt attempt in Out)
        {
            attempt.BecomeOvertaken(servedBy);
        }

        Out.Clear();
    }

    /// <summary>
    /// True if one coordinator has failed the request and all others are late. Without a failure, the cluster may only be slow.
    /// </summary>
    public bool HasFailedWhileOthersAreLate => Failures.Count > 0 && Out.TrueForAll(attempt => attempt.IsLate);

    /// <summary>True while the coordinator has not answered an attempt of this request.</summary>
    public bool IsOutAt(Coordinator coordinator)
    {
        foreach (CqlAttempt attempt in Out)
        {
            if (attempt.Coordinator == coordinator)
            {
                return true;
            }
        }

        return false;
    }

    public bool WasTried(Coordinator coordinator) => _tried.Contains(coordinator);

    public void Try(Coordinator coordinator) => _tried.Add(coordinator);

    /// <summary>Coordinators that have failed the request may be asked again.</summary>
    public void ForgetFailures() => _tried.RemoveAll(coordinator => !IsOutAt(coordinator));

    /// <summary>Every coordinator may be asked again, except if it was asked a moment ago.</summary>
    public void ForgetTries(TimeSpan now)
    {
        _tried.RemoveAll(coordinator => !WasAsked(coordinator, now - CqlAttempt.AskAgainAfter));
        Unavailables = 0;
        Retries = 0;
    }

    /// <summary>True while it runs, and no coordinator of this data centre was asked.</summary>
    public bool IsRunningOutside(CoordinatorPool pool) =>
        State == RequestState.Running && !Out.Exists(attempt => attempt.Coordinator.Pool == pool);

    /// <summary>When the newest attempt to the coordinator without a response was sent.</summary>
    public TimeSpan LastAskedAt(Coordinator coordinator) => Out.FindLast(attempt => attempt.Coordinator == coordinator)!.Sent;

    /// <summary>True when a coordinator has owed a response for a while.</summary>
    public bool MayAskAgain(Coordinator coordinator, TimeSpan now) => IsOutAt(coordinator)
        && !WasAsked(coordinator, now - (Out[^1].Coordinator == coordinator ? CqlAttempt.UnansweredAfter : CqlAttempt.AskAgainAfter));

    private bool WasAsked(Coordinator coordinator, TimeSpan since)
    {
        foreach (CqlAttempt attempt in Out)
        {
            if (attempt.Coordinator == coordinator && attempt.Sent > since)
            {
                return true;
            }
        }

        return false;
    }

    public void Note(in FailedAttempt failure, string message)
    {
        Failures.Add(failure);
        LastError = message;
        Unavailables += failure.Result.IsUnsent() ? 1 : 0;
        if (Timestamp is not null && failure.Result is AttemptOutcome.WriteFailure or AttemptOutcome.WriteTimeout
            or AttemptOutcome.ServerError or AttemptOutcome.Overloaded)
        {
            WriteErrors++;
        }
    }

    /// <summary>
    /// The result if Cassandra refused the request, or else null. A coordinator that cannot read the permissions refuses everything, so
    /// "not allowed" counts only if all coordinators that were asked agree.
    /// </summary>
    public CqlOutcome? Refusal => Failures is not [.., var last] ? null : last.Result switch
    {
        AttemptOutcome.OutOfSpace => CqlOutcome.OutOfSpace,
        AttemptOutcome.Refused => CqlOutcome.Refused,
        AttemptOutcome.Unauthorized when Out.Count == 0 && Failures.TrueForAll(failure => failure.Result == AttemptOutcome.Unauthorized) =>
            CqlOutcome.Refused,
        _ => null,
    };

    /// <summary>Describes the last failures, for logs and error messages.</summary>
    public string Describe()
    {
        if (Failures.Count == 0 && Out.Count == 0)
        {
            return "no coordinator could be asked in time";
        }

        int first = Math.Max(0, Failures.Count - DescribedMax);
        System.Text.StringBuilder text = new(first > 0 ? $"asked {Failures.Count} times, the last ones: " : "asked ");
        for (int i = first; i < Failures.Count; i++)
        {
            FailedAttempt failure = Failures[i];
            text.Append(i == first ? "" : ", ").Append(failure.Coordinator.Host.EndPoint).Append(' ').Append(failure.Result);
            if (failure.Required > 0)
            {
                text.Append(System.Globalization.CultureInfo.InvariantCulture, $" ({failure.Alive} of {failure.Required})");
            }
        }

        if (Out.Count > 0)
        {
            text.Append("; no answer from ").AppendJoin(", ", Out.Select(attempt => attempt.Coordinator.Host.EndPoint).Distinct());
        }

        return text.ToString();
    }

    /// <summary>Ends the request. The caller gets the result after the lock is released.</summary>
    public void Finish(ClusterLock core, in CqlResult result)
    {
        State = RequestState.Done;
        _result = result;
        core.Defer(this);
    }

    void IDeferredAction.Run()
    {
        _source.RunContinuationsAsynchronously = !_completeInline && !InlineCompletions.TryTake();
        _source.SetResult(_result);
    }

    CqlResult IValueTaskSource<CqlResult>.GetResult(short token)
    {
        CqlResult result = _source.GetResult(token);

        // If the callback of the token is running, it still uses this object. Then the object is not used again.
        if (_cancellation == default || _cancellation.Unregister())
        {
            Reset();
            _pool.Return(this);
        }

        return result;
    }

    ValueTaskSourceStatus IValueTaskSource<CqlResult>.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource<CqlResult>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    private void GiveUp() => _executor?.Cancel(this);

    private void Reset()
    {
        _source.Reset();
        _cancellation = default;
        _executor = null;
        _result = default;
        _tried.Clear();
        Failures.Clear();
        Statement = null!;
        Caller = null;
        Attempts = 0;
        CostlyAttempts = 0;
        PaidBy = null;
        LacksBudget = false;
        LastSent = default;
        IsInLongOutage = false;
        Values = null!;
        _valueBytes.Free();
        Out.Clear();
        Preferred = null;
        Unavailables = 0;
        Retries = 0;
        WriteErrors = 0;
        Pauses = 0;
        PausedUntil = default;
        IsTrial = false;
        ProvesQuorum = false;
        LastError = null;
    }
}

/// <summary>The deadline of a request. An attempt may take all the time that is left.</summary>
internal readonly record struct DeadlinePlan(TimeSpan Started, TimeSpan Total)
{
    /// <summary>With less time, no attempt is sent. For a short deadline, the limit is an eighth of it.</summary>
    private static readonly TimeSpan s_attemptMin = TimeSpan.FromMilliseconds(20);

    public TimeSpan Deadline => Started + Total;

    public bool IsHalfOverAt(TimeSpan now) => now - Started >= Total / 2;

    /// <summary>True while one more attempt may be sent.</summary>
    public bool HasTimeAt(TimeSpan now) => now < Deadline && Deadline - now >= TimeSpan.Min(Total / 8, s_attemptMin);
}

/// <summary>The state of a request.</summary>
internal enum RequestState
{
    New,

    /// <summary>Attempts wait for a response.</summary>
    Running,

    /// <summary>It waits for its range, for a budget, or for a coordinator that has room. Slow attempts may still get a response.</summary>
    Waiting,
    Done,
}

/// <summary>A failed attempt. If another coordinator serves the request later, it is a contradiction.</summary>
internal readonly record struct FailedAttempt(Coordinator Coordinator, AttemptOutcome Result, int Required, int Alive, TimeSpan Sent);

/// <summary>Makes the requests of a pool. Each one returns to that pool when its result has been read.</summary>
internal sealed class RequestPolicy(bool completeInline) : PooledObjectPolicy<CqlRequest>
{
    private const int KeepMax = 1024;

    public ObjectPool<CqlRequest> Pool => field ??= new DefaultObjectPool<CqlRequest>(this, KeepMax);

    public override CqlRequest Create() => new(Pool, completeInline);

    public override bool Return(CqlRequest obj) => true;
}
