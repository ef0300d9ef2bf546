using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <summary>
/// The rule of <c>sessions.final_logout</c>: a delete leaves a <see cref="Mark"/> for some time, and a write to a marked key is
/// dropped. So a slow request cannot bring a session back. Thread-safe.
/// </summary>
internal sealed class FinalLogouts
{
    private readonly byte[][] _prefixes;
    private readonly TimeSpan _life;
    private readonly IEntryStore _store;
    private readonly ILogger _logger;
    private readonly Counter<long> _dropped;
    private readonly OnceAMinute _droppedLine;
    private readonly OnceAMinute _unmarkedLine;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public FinalLogouts(FinalLogoutOptions options, IEntryStore store, IMeterFactory meters, TimeProvider time, ILogger logger)
    {
        _prefixes = [.. options.Prefixes.Select(prefix => Encoding.UTF8.GetBytes(prefix))];
        _life = options.Time;
        _store = store;
        _logger = logger;
        _droppedLine = new OnceAMinute(time);
        _unmarkedLine = new OnceAMinute(time);
        _dropped = meters
            .Create(RequestMetrics.MeterName)
            .CreateCounter<long>(
                "holdfast_logout_dropped_writes_total",
                null,
                "Writes that were acknowledged and dropped, because their key was deleted within sessions.final_logout."
            );
        _dropped.Add(0); // alerts need series that exist
    }

    /// <summary>Whether the rule holds for a client's key, in any database.</summary>
    public bool Covers(in SessionKey key)
    {
        foreach (var prefix in _prefixes)
        {
            if (Databases.NameOf(key).Span.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The key of a key's mark. It is a hash, because Kask's table stores keys as they are.</summary>
    public static SessionKey MarkOf(in SessionKey key)
    {
        var hash = SHA256.HashData([.. "holdfast-logout\0"u8, .. key.Utf8.Span]);
        return new SessionKey(Encoding.UTF8.GetBytes($"\0holdfast-logout/{Convert.ToHexStringLower(hash)}"));
    }

    /// <summary>Adds the mark that concerns a change, if there is one. Other changes allocate nothing.</summary>
    /// <param name="place">The index of the change in its commit.</param>
    public void Plan(in Change change, int place, Intent intent, ref List<Mark>? marks)
    {
        if (Covers(change.Key) && UseOf(change.Kind, intent) is { } use)
        {
            (marks ??= []).Add(new Mark(place, MarkOf(change.Key), use));
        }
    }

    /// <summary>As <see cref="IEntryStore.CommitAsync"/>, with the marks of <see cref="Plan"/>.</summary>
    /// <param name="changes">After a success, each dropped write in it has become a check.</param>
    public async ValueTask<WriteResult> CommitAsync(StoreCalls calls, Change[] changes, List<Mark> marks)
    {
        MarkedCommit commit = new(calls, changes, marks, _store.NowMs + (long)_life.TotalMilliseconds);
        var result = _store.Supports(Need.MultiKeyCommits) ? await commit.RunAtOnceAsync() : await commit.RunInStepsAsync();
        if (result.Status != StoreStatus.Ok)
        {
            return result;
        }

        if (commit.HasLeftOutMarks && _unmarkedLine.TryTake())
        {
            _logger.LogoutUnmarked();
        }

        foreach (var mark in marks.Where(mark => mark.Drops))
        {
            changes[mark.Place] = changes[mark.Place] with { Kind = ChangeKind.Check };
            _dropped.Add(1);
            if (_droppedLine.TryTake())
            {
                _logger.WriteAfterLogoutDropped(_life.TotalSeconds);
            }
        }

        return result;
    }

    /// <summary>The final change of the key decides. So a delete and a write in one transaction are a write.</summary>
    private static MarkUse? UseOf(ChangeKind kind, Intent intent)
    {
        if (kind != ChangeKind.Put)
        {
            return (intent & Intent.LogOut) != 0 ? MarkUse.Set : null;
        }

        if ((intent & Intent.Create) != 0)
        {
            return MarkUse.Remove;
        }

        return (intent & Intent.MoveTo) != 0 ? MarkUse.StopsCommit : MarkUse.DropsWrite;
    }
}
