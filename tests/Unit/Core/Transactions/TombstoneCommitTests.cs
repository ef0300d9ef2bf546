using System.Buffers;
using Holdfast.Configuration;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Holdfast.Tests.Http;
using Holdfast.Tests.Watching;
using Holdfast.Transactions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Transactions;

/// <summary>Two instances on one store, whose calls meet in a chosen order. A plain store stands for Kask's table.</summary>
public sealed class TombstoneCommitTests : IAsyncDisposable
{
    private static readonly SessionKey s_key = new("s:secret4nhq0li165ve593kl0f2k3dkh9"u8.ToArray());
    private static readonly ReadOnlySequence<byte> s_value = new([1]);

    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly MeasuredMeters _meters = new();
    private readonly DataFolder _folder = new();
    private readonly MemoryStore _table;
    private EmbeddedSessionStore? _embedded;

    public TombstoneCommitTests() => _table = new MemoryStore(_time);

    /// <summary>Each letter lets the writer or the logout make one call. These are all orders of their three and two calls.</summary>
    [Theory]
    [InlineData("WWWLL")]
    [InlineData("WWLWL")]
    [InlineData("WWLLW")]
    [InlineData("WLWWL")]
    [InlineData("WLWLW")]
    [InlineData("WLLWW")]
    [InlineData("LWWWL")]
    [InlineData("LWWLW")]
    [InlineData("LWLWW")]
    [InlineData("LLWWW")]
    public async Task On_Kasks_table_no_order_of_a_write_and_a_logout_leaves_the_session(string order)
    {
        var (writer, writerStore) = Instance(isPlain: true);
        var (leaver, leaverStore) = Instance(isPlain: true);
        Dictionary<char, Queue<TaskCompletionSource<WriteResult>>> waiting = new() { ['W'] = [], ['L'] = [] };
        writerStore.Before = _ => WaitAsync('W');
        leaverStore.Before = _ => WaitAsync('L');

        // Without a context, each call runs at once when it is released.
        var outcomes = await Task.Run(async () =>
        {
            var (write, logout) = (WriteAsync(writer), leaver.DeleteAsync(s_key, Condition.Always, "a test").AsTask());
            foreach (var turn in order + "W")
            {
                if (waiting[turn].TryDequeue(out var call))
                {
                    call.SetResult(WriteResult.Ok);
                }
            }

            Assert.True(write.IsCompleted && logout.IsCompleted);
            return await Task.WhenAll(write, logout);
        });

        Assert.Equal([Outcome.Done, Outcome.Done], outcomes);
        var mark = Assert.Single(_table.Keys);
        Assert.Matches("^\0holdfast-logout/[0-9a-f]{64}$", mark);

        Task<WriteResult> WaitAsync(char who)
        {
            TaskCompletionSource<WriteResult> call = new();
            waiting[who].Enqueue(call);
            return call.Task;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Conditions_of_HTTP_hold_and_only_a_creation_removes_the_mark(bool isPlain)
    {
        var (service, _) = Instance(isPlain);
        Assert.Equal(Outcome.Missing, await service.DeleteAsync(s_key, Condition.Present, "a test"));
        Assert.Equal(Outcome.Done, await WriteAsync(service));
        Assert.Equal(Outcome.Done, await service.DeleteAsync(s_key, Condition.Present, "a test"));
        Assert.Equal(Outcome.Missing, await WriteAsync(service, Condition.Present));
        Assert.Equal(Outcome.Done, await WriteAsync(service));
        Assert.False(await ExistsAsync(service));

        Assert.Equal(Outcome.Done, await WriteAsync(service, Condition.Absent));
        Assert.Equal(Outcome.Exists, await WriteAsync(service, Condition.Absent));
        Assert.Equal(Outcome.Done, await WriteAsync(service));

        Assert.True(await ExistsAsync(service));
        Assert.Equal(1, _meters.Read()["holdfast_logout_dropped_writes_total"]);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    [InlineData(true, 3)]
    public async Task A_mark_that_cannot_be_read_fails_the_write(bool isPlain, int failingCall)
    {
        var (service, store) = Instance(isPlain);
        if (!isPlain)
        {
            await Instance(isPlain).Service.DeleteAsync(s_key, Condition.Always, "a test");
        }

        store.Before = call => Task.FromResult(call == failingCall ? WriteResult.Unavailable("down") : WriteResult.Ok);

        Assert.Equal(Outcome.Unavailable, await WriteAsync(service));
    }

    [Theory]
    [InlineData(false, StoreStatus.OutOfSpace, true)]
    [InlineData(true, StoreStatus.OutOfSpace, true)]
    [InlineData(true, StoreStatus.Unavailable, false)]
    public async Task A_session_is_deleted_even_if_its_mark_cannot_be_written(bool isPlain, StoreStatus status, bool succeeds)
    {
        await WriteAsync(Instance(isPlain).Service);
        var (service, store) = Instance(isPlain);
        store.Before = call => Task.FromResult(call == 1 ? new WriteResult(status, "no") : WriteResult.Ok);

        Assert.Equal(succeeds ? Outcome.Done : Outcome.Unavailable, await service.DeleteAsync(s_key, Condition.Always, "a test"));
        Assert.False(await ExistsAsync(service));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_final_logout_without_room_for_its_tombstone_holds_and_reaches_other_instances_later(bool isPlain)
    {
        var service = await LogOutOnFullDiskAsync(isPlain);

        Assert.Equal(Outcome.Done, await WriteAsync(service));
        await service.Tombstones.Unsaved.SaveAsync(CancellationToken.None);
        Assert.Equal(Outcome.Done, await WriteAsync(Instance(isPlain).Service));

        Assert.False(await ExistsAsync(service));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unsaved_tombstone_ends_with_a_creation_or_with_its_time(bool creates)
    {
        var service = await LogOutOnFullDiskAsync(isPlain: false);
        _time.Advance(TimeSpan.FromSeconds(creates ? 1 : 60));

        await WriteAsync(service, creates ? Condition.Absent : Condition.Always);
        await service.Tombstones.Unsaved.SaveAsync(CancellationToken.None);
        await WriteAsync(service);

        Assert.True(await ExistsAsync(service));
        Assert.Equal(0, _meters.Read()["holdfast_logout_dropped_writes_total"]);
    }

    [Fact]
    public async Task An_unsaved_tombstone_does_not_return_over_a_creation_through_another_instance()
    {
        var (service, other) = (await LogOutOnFullDiskAsync(isPlain: false), Instance(isPlain: false).Service);

        Assert.Equal(Outcome.Done, await WriteAsync(other, Condition.Absent));
        await service.Tombstones.Unsaved.SaveAsync(CancellationToken.None);
        await WriteAsync(other);
        await WriteAsync(service);

        Assert.Equal(0, _meters.Read()["holdfast_logout_dropped_writes_total"]);
    }

    [Fact]
    public async Task A_write_is_stored_if_the_mark_ends_while_it_is_being_dropped()
    {
        await Instance(isPlain: false).Service.DeleteAsync(s_key, Condition.Always, "a test");
        var (service, store) = Instance(isPlain: false);
        store.Before = call =>
        {
            _time.Advance(TimeSpan.FromSeconds(call == 3 ? 60 : 0));
            return Task.FromResult(WriteResult.Ok);
        };

        Assert.Equal(Outcome.Done, await WriteAsync(service));
        Assert.True(await ExistsAsync(service));
    }

    [Theory]
    [InlineData(false, "s:", 1)]
    [InlineData(false, "other:", 1)]
    [InlineData(true, "other:", 2)]
    public async Task A_usual_write_is_one_call_of_the_store_and_only_Kasks_table_needs_two_for_a_delete(
        bool isPlain,
        string prefix,
        int callsOfDelete
    )
    {
        var (service, store) = Instance(isPlain, prefix);
        SessionKey withoutId = new("s:secret"u8.ToArray());

        await service.WriteAsync(withoutId, s_value, ttl: null, Condition.Always);
        Assert.Equal(1, store.Calls);
        await service.DeleteAsync(withoutId, Condition.Always, "a test");

        Assert.Equal(1 + callsOfDelete, store.Calls);
    }

    [Fact]
    public void The_key_of_a_tombstone_names_the_request_of_its_session()
    {
        SessionKey key = new(s_key.Utf8, new NamedRequest("request 7"));

        Assert.Equal("request 7", Instance(isPlain: true).Service.Tombstones.KeyOf(key).RequestId);
    }

    [Fact]
    public async Task The_renewal_of_a_GET_ends_after_one_commit_if_a_logout_has_come_first()
    {
        var (other, (service, store)) = (Instance(isPlain: false).Service, Instance(isPlain: false));
        await WriteAsync(other);
        var served = (await other.ReadAsync(s_key, default)).Entry!.Value;
        await other.DeleteAsync(s_key, Condition.Always, "a test");
        var calls = 0;
        store.Before = _ => Task.FromResult(++calls == 1 ? WriteResult.Ok : WriteResult.Permanent("a second call"));

        await service.RenewServedAsync(s_key, served, new(7));

        Assert.Equal((1, false), (calls, await ExistsAsync(other)));
    }

    public async ValueTask DisposeAsync()
    {
        if (_embedded is not null)
        {
            await _embedded.DisposeAsync();
        }

        await _table.DisposeAsync();
        _folder.Dispose();
        _meters.Dispose();
    }

    private static Task<Outcome> WriteAsync(SessionService service, Condition condition = Condition.Always) =>
        service.WriteAsync(s_key, s_value, null, condition).AsTask();

    private static async Task<bool> ExistsAsync(SessionService service)
    {
        var (outcome, entry) = await service.ReadAsync(s_key);
        entry?.Value.Dispose();
        Assert.True(outcome is Outcome.Done or Outcome.Missing);
        return entry is not null;
    }

    private async Task<SessionService> LogOutOnFullDiskAsync(bool isPlain)
    {
        await WriteAsync(Instance(isPlain).Service);
        var (service, store) = Instance(isPlain);
        var callsWithTombstone = isPlain ? 1 : 2;
        store.Before = call => Task.FromResult(call <= callsWithTombstone ? WriteResult.OutOfSpace("full") : WriteResult.Ok);
        Assert.Equal(Outcome.Done, await service.DeleteAsync(s_key, Condition.Always, "a test"));
        return service;
    }

    private (SessionService Service, SteppedStore Store) Instance(bool isPlain, string prefix = "s:")
    {
        HoldfastOptions options = new() { FinalLogout = { Time = TimeSpan.FromSeconds(60), Prefixes = [prefix] } };
        SteppedStore store = new(isPlain ? _table : _embedded ??= _folder.Open(_time));
        return (TestService.Create(options.Sessions, store, _meters, _time), store);
    }

    private sealed record NamedRequest(string Id) : INamedRequest;
}
