using System.Buffers;
using System.Net;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Transactions;

/// <summary>Reads, writes, renews or deletes one session, as the HTTP listener does.</summary>
/// <remarks>A failure of the store is an outcome, and has been logged and counted.</remarks>
public static class SingleRequests
{
    extension(SessionService service)
    {
        /// <returns>An entry exactly if the outcome is <see cref="Outcome.Done"/>. Dispose of its value.</returns>
        /// <exception cref="OperationCanceledException">The caller gave up.</exception>
        public ValueTask<(Outcome Outcome, Entry? Entry)> ReadAsync(
            SessionKey key,
            IPAddress? client = null,
            CancellationToken cancellationToken = default
        ) => new SingleRequest.Read(service, key, cancellationToken) { Remote = client }.FetchAsync();

        /// <inheritdoc cref="SingleRequest.ServeAsync"/>
        /// <param name="ttl">Null for <c>default_ttl</c>.</param>
        /// <param name="arrival">Null for now.</param>
        public ValueTask<Outcome> WriteAsync(
            SessionKey key,
            in ReadOnlySequence<byte> value,
            SessionTtl? ttl,
            Condition condition,
            ArrivalTime? arrival = null,
            IPAddress? client = null
        ) =>
            new SingleRequest.Write(service, key, value, ttl ?? service.DefaultTtl, condition, arrival)
            {
                Remote = client,
            }.ServeAsync();

        /// <inheritdoc cref="SingleRequest.ServeAsync"/>
        /// <param name="origin">As <see cref="IRequester.Origin"/>.</param>
        public ValueTask<Outcome> DeleteAsync(SessionKey key, Condition condition, string origin) =>
            new SingleRequest.Delete(service, key, condition) { Origin = origin }.ServeAsync();

        /// <summary>The seconds that a served entry has left, rounded up; 0 for never. The client may write them back.</summary>
        public int TtlToReport(in Entry served)
        {
            if (served.Slack == SlackState.None || served.EndsAtMs == 0)
            {
                return served.Value.TtlSecondsLeft;
            }

            var nowMs = service.Store.NowMs;
            return SessionTtl.Until(service.Store.State.ReportedSlack.Report(served, nowMs), nowMs).Seconds;
        }

        /// <summary>Renews an entry that is being served, unless it was replaced since. A failure must not cost the client its value.</summary>
        /// <param name="key">Must stay valid until the task has completed.</param>
        /// <param name="served">This method disposes of its value.</param>
        public async Task RenewServedAsync(SessionKey key, Entry served, SessionTtl ttl, IPAddress? client = null)
        {
            using var value = served.Value;

            // Only Kask's table may keep a later expiry without a record of that slack.
            var mayKeepExpiry =
                ttl.IsNever
                || (served.Slack == SlackState.Granted && served.TtlSeconds == ttl.Seconds)
                || !service.Store.Supports(key, Need.Conditions);
            if (!mayKeepExpiry || !ttl.IsMetBy(value.TtlSecondsLeft))
            {
                await new SingleRequest.Renew(service, key, served, ttl) { Remote = client }.ServeAsync();
            }
        }
    }
}
