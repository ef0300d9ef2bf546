using System.Buffers;
using Holdfast.Storage;
using Holdfast.Tests.Engines;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Tests.Health;

/// <summary>A store in memory whose answers a test may replace. It keeps the keys of all writes.</summary>
internal sealed class ScriptedStore() : FakeTable(new FakeTimeProvider())
{
    private readonly Dictionary<string, byte[]> _entries = new(StringComparer.Ordinal);

    public Func<SessionKey, ValueTask<ReadResult>?>? OnGet { get; set; }

    public Func<SessionKey, ValueTask<WriteResult>?>? OnSet { get; set; }

    public Func<SessionKey, ValueTask<WriteResult>?>? OnDelete { get; set; }

    public List<byte[]> Written { get; } = [];

    public List<SessionTtl> Lives { get; } = [];

    public int Reads { get; private set; }

    public int Count => _entries.Count;

    public override Capabilities Capabilities => Capabilities.Default;

    public override StoreTraits Traits => StoreTraits.Default;

    public override ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Reads++;
        return OnGet?.Invoke(key) ?? new(_entries.TryGetValue(Name(key), out byte[]? value) ? ReadResult.Found(new Lease(value)) : ReadResult.NotFound);
    }

    public override ValueTask<WriteResult> SetAsync(SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken)
    {
        Written.Add(key.Utf8.ToArray());
        Lives.Add(ttl);
        if (OnSet?.Invoke(key) is { } answer)
        {
            return answer;
        }

        _entries[Name(key)] = value.ToArray();
        return new(WriteResult.Ok);
    }

    public override ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        _entries.ContainsKey(Name(key)) ? new(WriteResult.Exists) : SetAsync(key, value, ttl, cancellationToken);

    public override ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken) =>
        new(_entries.ContainsKey(Name(key)) ? WriteResult.Ok : WriteResult.NotFound);

    public override ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken)
    {
        if (OnDelete?.Invoke(key) is { } answer)
        {
            return answer;
        }

        _entries.Remove(Name(key));
        return new(WriteResult.Ok);
    }

    /// <summary>Forgets everything, as a store must not.</summary>
    public void Lose() => _entries.Clear();

    public override ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) => new(StoreHealth.Healthy);

    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public static SessionValue LeaseOf(byte[] value) => new Lease(value);

    private static string Name(SessionKey key) => Convert.ToHexString(key.Utf8.Span);

    private sealed class Lease(byte[] value) : SessionValue
    {
        public override int Length => value.Length;

        public override int TtlSecondsLeft => 1;

        public override void CopyTo(IBufferWriter<byte> destination) => destination.Write(value);
    }
}
