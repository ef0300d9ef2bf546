using System.Buffers;
using System.Net;
using System.Runtime.CompilerServices;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;
using Holdfast.Transactions.Running;

namespace Holdfast.Transactions;

/// <summary>A request that does not wait for the storage, such as an HTTP request. A client that leaves cancels only a read.</summary>
public abstract class SingleRequest : Request, IRequester
{
    private readonly Runner _runner;
    private readonly ArrivalTime _arrival;

    /// <param name="arrival">Null for now.</param>
    protected SingleRequest(
        SessionService service,
        long bytes = 0,
        ArrivalTime? arrival = null,
        CancellationToken abandoned = default
    )
        : base(service.Gate, service.CreateTransaction(), service.ClientWithoutWait)
    {
        _runner = service.Runner;
        _arrival = arrival ?? new(service.Time.GetTimestamp());
        (ArrivedAt, Bytes, Abandoned, Relaxation) = (_arrival.Latest, bytes, abandoned, Relaxation.ReadThenWrite);
    }

    public string Origin { get; init; } = "";

    /// <summary>Null on a Unix socket.</summary>
    public IPAddress? Remote { get; init; }

    public string Address => Refusals.NameOf(Remote);

    public ConnectionNotes? Notes => null;

    private Outcome Outcome { get; set; }

    /// <returns><see cref="Outcome.Exists"/> or <see cref="Outcome.Missing"/> if the request's condition does not hold.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome> ServeAsync()
    {
        using var request = this;
        var result = await _runner.RunAsync(this);
        if (result is Attempt.Overtaken)
        {
            Transaction.Tombstones.ReportRefused();
            return Outcome.Overtaken;
        }

        Invariant.Check(result is Attempt.Done or Attempt.Failed);
        return result is Attempt.Failed failed ? failed.Error.Outcome : Outcome;
    }

    public sealed override ValueTask RunAsync()
    {
        Transaction.BeginCommand(new(this, _arrival, Operation.Write));
        return RunCommandAsync();
    }

    /// <inheritdoc cref="Request.RunAsync"/>
    protected abstract ValueTask RunCommandAsync();

    private async ValueTask<bool> HoldsAsync(SessionKey key, Condition condition)
    {
        Outcome = condition switch
        {
            Condition.Absent when await Transaction.ExistsAsync(key) => Outcome.Exists,
            Condition.Present when !await Transaction.ExistsAsync(key) => Outcome.Missing,
            _ => Outcome.Done,
        };
        return Outcome == Outcome.Done;
    }

    /// <summary>Leaves the value in the store's memory, so that the caller copies it only once, into the response.</summary>
    public sealed class Read(SessionService service, SessionKey key, CancellationToken abandoned)
        : SingleRequest(service, abandoned: abandoned)
    {
        private Entry? _entry;

        /// <returns>An entry exactly if the outcome is <see cref="Outcome.Done"/>.</returns>
        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public async ValueTask<(Outcome Outcome, Entry? Entry)> FetchAsync()
        {
            var outcome = await ServeAsync();
            if (outcome is Outcome.Done or Outcome.Missing)
            {
                return (outcome, _entry);
            }

            _entry?.Value.Dispose();
            Abandoned.ThrowIfCancellationRequested();
            return (outcome, null);
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        protected override async ValueTask RunCommandAsync()
        {
            Invariant.Check(_entry is null); // a single read meets no conflict
            _entry = await Transaction.BorrowAsync(key);
            Outcome = _entry is null ? Outcome.Missing : Outcome.Done;
        }
    }

    /// <summary>A request of its own, because the response to the read does not wait for it.</summary>
    public sealed class Renew(SessionService service, SessionKey key, Entry served, SessionTtl ttl) : SingleRequest(service)
    {
        protected override ValueTask RunCommandAsync()
        {
            if (HadConflict)
            {
                return default; // the entry was replaced or deleted
            }

            Transaction.RenewServed(key, served, ttl.EndFrom(Transaction.NowMs));
            return default;
        }
    }

    public sealed class Write(
        SessionService service,
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl ttl,
        Condition condition,
        ArrivalTime? arrival
    ) : SingleRequest(service, value.Length, arrival)
    {
        protected override async ValueTask RunCommandAsync()
        {
            if (condition == Condition.Absent && !Gate.Store.Supports(key, Need.Conditions))
            {
                Lock(key); // the commit needs the lock, and to take it later would repeat the read
            }

            if (await HoldsAsync(key, condition))
            {
                Transaction.PutBody(
                    key,
                    value,
                    ttl.EndFrom(Transaction.NowMs),
                    condition == Condition.Absent ? Intent.Create : Intent.Save
                );
                Transaction.NoteTtl(key);
            }
        }
    }

    public sealed class Delete(SessionService service, SessionKey key, Condition condition) : SingleRequest(service)
    {
        protected override async ValueTask RunCommandAsync()
        {
            if (await HoldsAsync(key, condition) && condition != Condition.Absent)
            {
                await Transaction.LogOutWithoutCountAsync(key);
            }
        }
    }
}
