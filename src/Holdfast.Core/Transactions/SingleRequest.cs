using System.Buffers;
using System.Net;
using System.Runtime.CompilerServices;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Sessions;
using Holdfast.Threading;
using Holdfast.Transactions.Running;

namespace Holdfast.Transactions;

/// <summary>A work that does not wait for the storage, such as an HTTP request. A client that leaves cancels only a read.</summary>
internal abstract class SingleRequest : IWork, IRequester, IDisposable
{
    protected SingleRequest(
        SessionService service,
        long bytes = 0,
        ArrivalTime? arrival = null,
        CancellationToken abandoned = default
    )
    {
        (ArrivedAt, Bytes) = (arrival?.Latest ?? service.Time.GetTimestamp(), bytes);
        Runner = new(service, service.ClientWithoutWait, this) { Abandoned = abandoned };
        Transaction = new(service, bytes, Runner)
        {
            ArrivedAt = ArrivedAt,
            Uncertainty = arrival?.Uncertainty ?? default,
            Requester = this,
            Relaxation = Relaxation.ReadThenWrite,
        };
    }

    public long ArrivedAt { get; }

    public string Origin { get; init; } = "";

    /// <summary>Null on a Unix socket.</summary>
    public IPAddress? Client { get; init; }

    public string Address => Refusals.NameOf(Client);

    public ConnectionNotes? Notes => null;

    public int CommandCount => 1;

    public long Bytes { get; }

    public Sharing Sharing => Sharing.Never;

    public IEnumerable<SessionKey> WrittenKeys => [];

    protected Runner Runner { get; }

    protected Transaction Transaction { get; }

    private Outcome Outcome { get; set; }

    /// <returns><see cref="Outcome.Exists"/> or <see cref="Outcome.Missing"/> if the request's condition does not hold.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome> ServeAsync()
    {
        using var request = this;
        var result = await Runner.RunAsync(Transaction);
        if (result is RunResult.Overtaken)
        {
            Transaction.Service.Tombstones.ReportRefused();
            return Outcome.Overtaken;
        }

        Invariant.Check(result is RunResult.Done or RunResult.Failed);
        return result is RunResult.Failed failed ? failed.Error.Outcome : Outcome;
    }

    public abstract ValueTask RunAsync();

    public void Dispose()
    {
        Runner.Dispose();
        Transaction.Dispose();
    }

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

        /// <inheritdoc cref="SessionService.ReadAsync(SessionKey, CancellationToken)"/>
        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public async ValueTask<(Outcome Outcome, Entry? Entry)> FetchAsync()
        {
            var outcome = await ServeAsync();
            if (outcome is Outcome.Done or Outcome.Missing)
            {
                return (outcome, _entry);
            }

            _entry?.Value.Dispose();
            Runner.Abandoned.ThrowIfCancellationRequested();
            return (outcome, null);
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        public override async ValueTask RunAsync()
        {
            Invariant.Check(_entry is null); // a single read meets no conflict
            var slot = Transaction.SlotOf(key);
            var read = await Runner.Calls.ReadAsync(key);
            slot.Borrow(_entry = Runner.Calls.EntryOf(read, key));
            (slot.IsLookedUp, slot.Misses, slot.Expired) = (true, _entry is null ? 1 : 0, read.Expired);
            Outcome = _entry is null ? Outcome.Missing : Outcome.Done;
        }
    }

    /// <summary>A work of its own, because the response to the read does not wait for it.</summary>
    public sealed class Renew(SessionService service, SessionKey key, Entry served, SessionTtl ttl) : SingleRequest(service)
    {
        public override ValueTask RunAsync()
        {
            if (Runner.HadConflict)
            {
                return default; // the entry was replaced or deleted
            }

            var slot = Transaction.SlotOf(key);
            slot.Borrow(served);
            Transaction.Renew(key, ttl.EndFrom(Transaction.NowMs), isOptional: true);
            Transaction.NoteTtl(key);
            slot.Dependency = Dependency.Value; // another renewal is no conflict
            slot.Requests = 0; // the read has counted this request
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
        public override async ValueTask RunAsync()
        {
            if (condition == Condition.Absent && !Transaction.Service.Store.Supports(key, Need.Conditions))
            {
                Runner.Lock(key); // the commit needs the lock, and to take it later would repeat the read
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
        public override async ValueTask RunAsync()
        {
            if (await HoldsAsync(key, condition) && condition != Condition.Absent)
            {
                await Transaction.LogOutWithoutCountAsync(key);
            }
        }
    }

    public sealed class Flush(SessionService service, int[] databases) : SingleRequest(service)
    {
        public override async ValueTask RunAsync()
        {
            foreach (var database in databases)
            {
                await Transaction.FlushAsync(database);
            }
        }
    }
}
