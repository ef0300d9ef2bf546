using System.Diagnostics.Metrics;
using System.Net;
using Holdfast.Telemetry;

namespace Holdfast.Limiting;

/// <summary>A refusal with its history.</summary>
public sealed record RefusalReport(Refusal Refusal, long Count, DateTimeOffset Last, string LastClient);

/// <summary>Counts refusals, remembers them for the status, and logs each cause once a minute. Thread-safe.</summary>
public sealed class Refusals
{
    /// <summary>Causes name callers, and an access file can have many.</summary>
    private const int CausesMax = 1024;

    private readonly Dictionary<Refusal, (RefusalReport Report, OnceAMinute Log, Recurrence Series)> _seen = [];
    private readonly long _started;
    private readonly Counter<long> _counter;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public Refusals(IMeterFactory meters, TimeProvider time, ILogger logger)
    {
        _time = time;
        _started = time.GetTimestamp();
        _logger = logger;
        Writers = new(time);
        _counter = meters
            .Create(RequestMetrics.MeterName)
            .CreateCounter<long>(
                "holdfast_refusals_total",
                null,
                "Refused requests, by kind: unknown_command, limit (exceeded), or right (the client lacks one)."
            );
        foreach (var kind in Enum.GetValues<RefusalKind>())
        {
            Count(kind, 0); // alerts need series that exist
        }
    }

    public RefusedWriters Writers { get; }

    public static string NameOf(RefusalKind kind) =>
        kind switch
        {
            RefusalKind.UnknownCommand => "unknown_command",
            RefusalKind.Limit => "limit",
            _ => "right",
        };

    /// <inheritdoc cref="ClientName"/>
    public static string NameOf(IPAddress? client) => ClientName.Of(client);

    /// <param name="client">The address of the client.</param>
    /// <param name="isLoggedIn">True for a request of a client that has logged in, or needs no login. Only those can recur.</param>
    public void Report(Refusal refusal, string client, bool isLoggedIn = false)
    {
        Count(refusal.Kind, 1);
        if (refusal.Harm is not null && isLoggedIn)
        {
            Writers.NoteRefused(client, refusal);
        }

        bool isDue;
        lock (_seen)
        {
            var isKnown = _seen.TryGetValue(refusal, out var seen);
            if (!isKnown && _seen.Count == CausesMax)
            {
                _seen.Remove(_seen.MinBy(other => other.Value.Report.Last).Key);
            }

            var log = isKnown ? seen.Log : new OnceAMinute(_time);
            isDue = log.TryTake();
            RefusalReport report = new(refusal, (seen.Report?.Count ?? 0) + 1, _time.GetUtcNow(), client);
            var counts = isLoggedIn && !refusal.IsOnlyWarning;
            _seen[refusal] = (report, log, counts ? seen.Series.Add(_time.GetElapsedTime(_started)) : seen.Series);
        }

        if (isDue)
        {
            _logger.Refused(client, refusal.Cause, refusal.Remedy);
        }
    }

    /// <summary>The causes that have occurred since a time, the latest first. Their counts begin at the start of the process.</summary>
    public List<RefusalReport> ReadSince(DateTimeOffset since)
    {
        lock (_seen)
        {
            return
            [
                .. _seen
                    .Values.Select(seen => seen.Report)
                    .Where(report => report.Last >= since)
                    .OrderByDescending(report => report.Last),
            ];
        }
    }

    /// <summary>The causes for which an application is refused again and again, the most frequent first.</summary>
    public List<RefusalReport> ReadRecurring()
    {
        lock (_seen)
        {
            var now = _time.GetElapsedTime(_started);
            return
            [
                .. _seen
                    .Values.Where(seen => seen.Series.IsActive(now))
                    .Select(seen => seen.Report)
                    .OrderByDescending(report => report.Count),
            ];
        }
    }

    private void Count(RefusalKind kind, int count) =>
        _counter.Add(count, new KeyValuePair<string, object?>("kind", NameOf(kind)));
}
