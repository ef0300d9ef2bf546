using System.Diagnostics.Metrics;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <summary>Turns what a store says into an outcome, and logs and counts each failure.</summary>
public sealed class StorageFailures
{
    private const string Unavailable = "unavailable";
    private const string OutOfSpace = "out_of_space";
    private const string Damaged = "damaged";
    private const string Fault = "fault";

    private readonly Counter<long> _failures;
    private readonly ILogger _logger;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public StorageFailures(IMeterFactory meters, ILogger logger)
    {
        _logger = logger;
        _failures = meters
            .Create(RequestMetrics.MeterName)
            .CreateCounter<long>(
                "holdfast_storage_failures_total",
                null,
                "Failed storage operations (read, write or delete), by reason: unavailable, "
                    + "out_of_space, damaged, or fault (a bug)."
            );

        // Alerts need series that exist.
        foreach (var operation in Enum.GetValues<StoreOperation>())
        {
            Count(operation, Unavailable, 0);
            Count(operation, OutOfSpace, 0);
            Count(operation, Damaged, 0);
            Count(operation, Fault, 0);
        }
    }

    /// <param name="key">Only for the id of its request.</param>
    public Outcome Judge(StoreOperation operation, in WriteResult result, in SessionKey key)
    {
        var (status, reason) = result;
        switch (status)
        {
            case StoreStatus.Ok:
                return Outcome.Done;
            case StoreStatus.NotFound:
                return Outcome.Missing;
            case StoreStatus.Exists:
                return Outcome.Exists;
            case StoreStatus.Unavailable when result.IsDamaged:
                _logger.StorageFailed(
                    operation,
                    $"{reason}; see 'A damaged entry' in docs/fix/README.md",
                    key.RequestId ?? Log.NoRequestId
                );
                Count(operation, Damaged);
                return Outcome.Damaged;
            default:
                _logger.StorageFailed(operation, reason ?? status.ToString(), key.RequestId ?? Log.NoRequestId);
                Count(operation, status == StoreStatus.OutOfSpace ? OutOfSpace : Unavailable);
                return status == StoreStatus.OutOfSpace ? Outcome.OutOfSpace : Outcome.Unavailable;
        }
    }

    /// <summary>Reports an exception, which is a bug.</summary>
    public Outcome Faulted(StoreOperation operation, Exception fault, string? requestId)
    {
        _logger.StoreFault(fault, operation, requestId ?? Log.NoRequestId);
        Count(operation, Fault);
        return Outcome.Fault;
    }

    private void Count(StoreOperation operation, string reason, int count = 1) =>
        _failures.Add(count, new("operation", operation.ToString().ToLowerInvariant()), new("reason", reason));
}
