using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Commit;

/// <summary>Renewals and writes of absent keys depend on the writes before them, also on those in the same batch.</summary>
public sealed class ConditionalWriteTests
{
    private static readonly string[] Keys = ["a", "b", "c", "d", "e"];

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Requests_that_share_a_batch_take_effect_in_their_order()
    {
        using DataFolder folder = new();
        await using EmbeddedSessionStore store = folder.Open(new Microsoft.Extensions.Time.Testing.FakeTimeProvider(TimeProvider.System.GetUtcNow()));
        for (int round = 0; round < 100; round++)
        {
            await Task.WhenAll(Keys.Select(key => store.Set(key, "old", 10)));

            // The writes go into the queue one after another, while the first of them wait for the disk.
            Task<WriteResult>[] writes =
            [
                store.Delete("a"), Create(store, "a", "first"), Create(store, "a", "second"),
                Touch(store, "b", 1_000), Touch(store, "b", 2_000), Touch(store, "b", 2_000),
                store.Set("c", "new", 10), Touch(store, "c", 1_000),
                Touch(store, "d", 1_000), store.Set("d", "new", 10),
                Touch(store, "e", 1_000), store.Delete("e"), Touch(store, "e", 5_000), // a life that the first renewal does not meet
            ];

            WriteResult[] results = await Task.WhenAll(writes);

            Assert.Equal(StoreStatus.Exists, results[2].Status);
            Assert.Equal(StoreStatus.NotFound, results[^1].Status);
            Assert.All(results.Where((_, i) => i != 2 && i != results.Length - 1), result => Assert.Equal(StoreStatus.Ok, result.Status));
            Assert.Equal(["first", "old", "new", "new", null], await Task.WhenAll(Keys.Select(key => store.Get(key))));
            int?[] left = await Task.WhenAll(Keys.Select(key => store.TtlLeft(key)));
            Assert.InRange(left[1] ?? 0, 2_000, 2_200);
            Assert.InRange(left[2] ?? 0, 1_000, 1_100);
            Assert.InRange(left[3] ?? 0, 5, 10);
        }
    }

    [Fact]
    public async Task Of_many_callers_that_create_one_key_one_succeeds()
    {
        using DataFolder folder = new();
        await using EmbeddedSessionStore store = folder.Open(TimeProvider.System);
        for (int round = 0; round < 50; round++)
        {
            string key = $"lock{round}";
            WriteResult[] results = await Task.WhenAll(Enumerable.Range(0, 16).Select(i => Task.Run(() => Create(store, key, $"{i}"))));

            int winner = Array.FindIndex(results, result => result.Status == StoreStatus.Ok);
            Assert.Equal($"{winner}", await store.Get(key));
            Assert.Equal(15, results.Count(result => result.Status == StoreStatus.Exists));
        }
    }

    [Fact]
    public async Task A_renewal_that_changes_nothing_commits_nothing()
    {
        using DataFolder folder = new();
        using Meters meters = new();
        int writes = 0;
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, sink) =>
        {
            if (ReferenceEquals(instrument.Meter, meters.Made) && instrument.Name == "holdfast_embedded_batch_size")
            {
                sink.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((_, value, _, _) => writes += value);
        listener.Start();
        await using (EmbeddedSessionStore store = EmbeddedSessionStore.Open(
            folder.Options, TimeProvider.System, NullLogger<EmbeddedSessionStore>.Instance, meters))
        {
            await store.Set("key", "value", 1_000);
            for (int i = 0; i < 100; i++)
            {
                Assert.Equal(StoreStatus.Ok, (await Touch(store, "key", 1_000)).Status);
            }
        }

        Assert.Equal(2, writes); // the value, and one renewal
    }

    private static async Task<WriteResult> Create(EmbeddedSessionStore store, string key, string value) => await store.SetIfAbsentAsync(
        Key(key), new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(value)), new SessionTtl(10), CancellationToken.None);

    private static async Task<WriteResult> Touch(EmbeddedSessionStore store, string key, int ttlSeconds) =>
        await store.TouchAsync(Key(key), new SessionTtl(ttlSeconds), CancellationToken.None);

    private static SessionKey Key(string key) => new(Encoding.UTF8.GetBytes(key));
}
