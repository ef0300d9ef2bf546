using System.Text.Json;
using Holdfast.Admin;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Holdfast.Tests.Http;
using Holdfast.Tests.Watching;
using Holdfast.Transactions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Admin;

public sealed class SessionCounterTests : IDisposable
{
    private readonly CountedStore _store = new();
    private readonly FakeTimeProvider _time = new();
    private readonly MeasuredMeters _meters = new();
    private readonly SessionService _service;
    private readonly SessionCounter _counter;
    private int _walks;

    public SessionCounterTests()
    {
        _service = TestService.Create(TestServer.Options().Sessions, _store, _meters, _time);
        _counter = new(_service);
        SessionMetrics.Register(_meters, _counter);
    }

    public void Dispose() => _meters.Dispose();

    [Theory]
    [InlineData(0, 0, "0 sessions in 0 bytes", 0)]
    [InlineData(1, 90, "1 session in 90 bytes", 0)]
    [InlineData(100_000, 3L << 19, "100,000 sessions in 1.5 MiB", 0)]
    [InlineData(2_000_000, 3L << 30, "about 2,000,000 sessions in 3.0 GiB (an estimate)", 1)]
    public async Task An_estimate_says_that_it_is_one(long keys, long bytes, string summary, int estimated)
    {
        Fill(keys, bytes);

        Assert.Equal(summary, (await _counter.CountAsync()).Summary);
        var metrics = _meters.Read();
        Assert.Equal(keys, metrics["holdfast_sessions"]);
        Assert.Equal(bytes, metrics["holdfast_sessions_bytes"]);
        Assert.Equal(estimated, metrics["holdfast_sessions_estimated"]);
    }

    [Fact]
    public async Task A_count_that_failed_in_one_database_has_no_number_and_no_series()
    {
        Fill(5, 500);
        await _counter.CountAsync();
        _store.Count = database =>
            Task.FromResult(new KeyCount(database == 9 ? WriteResult.Unavailable("away") : WriteResult.Ok));

        var count = await _counter.CountAsync();

        Assert.Equal("Not counted: the storage failed (away).", count.Summary);
        var json = JsonSerializer.SerializeToElement(count, AdminJson.Default.SessionCount);
        Assert.Equal(["summary", "problem"], json.EnumerateObject().Select(field => field.Name));
        Assert.DoesNotContain(_meters.Read().Keys, name => name.StartsWith("holdfast_sessions", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_status_the_metrics_and_INFO_share_a_costly_count()
    {
        Fill(5000, 1);

        await _counter.ReadSoonAsync();
        await _counter.ReadSoonAsync();
        _meters.Read();
        await _service.Keyspace!.ReadAsync(3);

        Assert.Equal(1, _walks);
    }

    [Fact]
    public async Task A_storage_that_hangs_delays_only_the_first_reader_who_then_gets_the_previous_count()
    {
        Fill(5, 500);
        await _counter.CountAsync();
        _store.Count = _ => new TaskCompletionSource<KeyCount>().Task;

        var first = _counter.ReadSoonAsync();
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(5, (await first).Count);
        Assert.True(_counter.ReadSoonAsync().IsCompleted);
    }

    [Fact]
    public async Task An_export_without_a_scrape_gets_new_counts()
    {
        await _counter.CountAsync();
        Fill(5, 500);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(5, _meters.Read()["holdfast_sessions"]);
    }

    [Fact]
    public async Task A_count_from_before_the_end_of_all_sessions_is_not_reused()
    {
        Fill(5000, 1);
        await _counter.CountAsync();
        Fill(0, 0);

        await new EndAllEndpoint(_service).EndAllAsync(new(Database: null));

        Assert.Equal(0, (await _counter.CountAsync()).Count);
    }

    private void Fill(long keys, long bytes) =>
        _store.Count = database =>
        {
            _walks += database == 3 ? 1 : 0;
            return Task.FromResult(database == 3 ? new KeyCount(WriteResult.Ok, keys) { Bytes = bytes } : default);
        };
}
