using System.Buffers;
using System.Collections.Concurrent;
using Holdfast.Storage;
using Holdfast.Tests.Engines;

namespace Holdfast.Tests.Http;

/// <summary>A store in a dictionary, that can be told to fail in every way there is.</summary>
internal sealed class MemoryStore(TimeProvider time) : FakeTable(time)
{
    private readonly ConcurrentDictionary<string, (byte[] Value, long ExpiresAt)> _entries = new(StringComparer.Ordinal);

    /// <summary>Before each operation: may throw, wait, or answer in its place.</summary>
    public Func<CancellationToken, ValueTask<WriteResult>>? Intercept { get; set; }

    /// <summary>Sees the key of each read.</summary>
    public Action<SessionKey>? Asked { get; set; }

    /// <summary>Makes a lease fail when its bytes are copied.</summary>
    public bool FailsCopying { get; set; }

    public StoreHealth Readiness { get; set; } = StoreHealth.Healthy;

    /// <summary>Thrown when the store is asked whether it is ready.</summary>
    public Exception? ReadinessFault { get; set; }

    public bool IsDisposed { get; private set; }

    /// <summary>Answers a renewal in the store's place.</summary>
    public Func<ValueTask<WriteResult>>? OnTouch { get; set; }

    /// <summary>How many renewals were asked for.</summary>
    public int Touches { get; private set; }

    public int Count => Keys.Count();

    /// <summary>Without the tombstones that every logout leaves.</summary>
    public IEnumerable<string> Keys => _entries.Keys.Select(key => System.Text.Encoding.UTF8.GetString(Convert.FromHexString(key)))
        .Where(key => !Tombstone.IsKey(new(System.Text.Encoding.UTF8.GetBytes(key))));

    /// <summary>The server reads the state of a move every five seconds, whatever its clients do.</summary>
    private void Report(SessionKey key)
    {
        if (!key.Utf8.Span.SequenceEqual("\0holdfast-move"u8))
        {
            Asked?.Invoke(key);
        }
    }

    public override async ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken)
    {
        if (IsOfHistory(key))
        {
            return ReadResult.NotFound;
        }

        Report(key);
        if (Intercept is { } intercept && await intercept(cancellationToken) is { Status: not (StoreStatus.Ok or StoreStatus.OutOfSpace) } answer)
        {
            return ReadResult.Unavailable(answer.Reason!); // a full store still answers reads
        }

        return TtlLeft(key) is { } left ? ReadResult.Found(new Lease(_entries[Name(key)].Value, left, FailsCopying)) : ReadResult.NotFound;
    }

    public override async ValueTask<WriteResult> SetAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken)
    {
        if (IsOfHistory(key))
        {
            return WriteResult.Ok;
        }

        if (Intercept is { } intercept && await intercept(cancellationToken) is { Status: not StoreStatus.Ok } answer)
        {
            return answer;
        }

        _entries[Name(key)] = (value.ToArray(),
            ttl.IsNever ? long.MaxValue : Time.GetUtcNow().ToUnixTimeSeconds() + ttl.Seconds);
        return WriteResult.Ok;
    }

    public override async ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        TtlLeft(key) is null ? await SetAsync(key, value, ttl, cancellationToken) : WriteResult.Exists;

    public override async ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken)
    {
        Touches++;
        if (OnTouch is { } answer)
        {
            return await answer();
        }

        return TtlLeft(key) is not { } left ? WriteResult.NotFound
            : ttl.IsMetBy(left) ? WriteResult.Ok
            : await SetAsync(key, new(_entries[Name(key)].Value), ttl.WithMargin, cancellationToken);
    }

    public override async ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken)
    {
        if (Intercept is { } intercept && await intercept(cancellationToken) is { Status: not StoreStatus.Ok } answer)
        {
            return answer;
        }

        _entries.TryRemove(Name(key), out _);
        return WriteResult.Ok;
    }

    public override ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        ReadinessFault is { } fault ? throw fault : new(Readiness);

    public override ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return ValueTask.CompletedTask;
    }

    private int? TtlLeft(SessionKey key)
    {
        var now = Time.GetUtcNow().ToUnixTimeSeconds();
        return _entries.TryGetValue(Name(key), out var entry) && entry.ExpiresAt > now
            ? entry.ExpiresAt == long.MaxValue ? 0 : (int)(entry.ExpiresAt - now)
            : null;
    }

    /// <summary>The server reads and writes these in the background, so a test could not tell when.</summary>
    private static bool IsOfHistory(SessionKey key) => RecordFamilies.History.Contains(key);

    private static string Name(SessionKey key) => Convert.ToHexString(key.Utf8.Span);

    private sealed class Lease(byte[] value, int secondsLeft, bool fails) : SessionValue
    {
        public override int Length => value.Length;

        public override int TtlSecondsLeft => secondsLeft;

        public override void CopyTo(IBufferWriter<byte> destination)
        {
            destination.Write(value.AsSpan(0, value.Length / 2));
            if (fails)
            {
                throw new IOException("torn");
            }

            destination.Write(value.AsSpan(value.Length / 2));
        }
    }
}
