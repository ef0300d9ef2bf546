using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.Tests.Logouts;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Engines.Embedded.Tests;

public sealed class RenewalNoteTests : IDisposable
{
    private const int TtlMs = 3_600_000;

    private static readonly SessionKey s_key = Key("session");

    private readonly DataFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(5, 20_000, 0)]
    [InlineData(50, 70, 1_000)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_a_kill_and_any_further_start_a_session_ends_on_time(int renewals, int pauseMs, int mostLateMs)
    {
        await using var store = await OpenWithRenewedSessionAsync();
        for (var renewal = 0; renewal < renewals; renewal++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(pauseMs));
            await store.Renew(s_key, TtlMs);
        }

        using var killed = _folder.Copy();

        Assert.InRange(await ReadTtlAsync(killed), TtlMs, TtlMs + mostLateMs);
        killed.PretendBootAfterStop();
        Assert.InRange(await ReadTtlAsync(killed), TtlMs, TtlMs + mostLateMs);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_session_that_is_renewed_after_the_kill_gets_its_new_expiry()
    {
        await using var store = await OpenWithRenewedSessionAsync();
        using var killed = _folder.Copy();
        _time.Advance(TimeSpan.FromMinutes(1));

        await using var restarted = killed.Open(_time);
        Assert.Equal(StoreStatus.Ok, await restarted.Renew(s_key, TtlMs));

        using var killedAgain = killed.Copy();
        Assert.Equal(TtlMs, await ReadTtlAsync(killedAgain));
    }

    [Fact]
    public async Task After_a_power_cut_a_note_that_may_lack_a_renewal_ends_no_session_early()
    {
        await using var store = await OpenWithRenewedSessionAsync();
        using var cut = _folder.Copy();
        cut.PretendBoot();
        _time.Advance(TimeSpan.FromMinutes(1));
        await store.Renew(s_key, TtlMs); // the disk has not got this one

        Assert.InRange(await ReadTtlAsync(cut), TtlMs, TtlMs * 11L / 10);
    }

    [Fact]
    public void After_a_power_cut_the_notes_count_that_were_final_at_the_last_sync()
    {
        Directory.CreateDirectory(_folder.Data);
        using RenewalNotes notes = new(_folder.Data, NullLogger.Instance);
        notes.Reset([]);
        foreach (var changesUntilMs in (long[])[100, 300])
        {
            notes.Write(notes.TakeSlot(changesUntilMs), new(changesUntilMs, 1_000, 1_100, changesUntilMs, SlackState.None));
        }

        notes.Sync(nowMs: 200);
        _folder.PretendBootAfterStop();

        Assert.Equal(100, Assert.Single(notes.Read(nowMs: 400)).WriteId);
    }

    private async Task<EmbeddedSessionStore> OpenWithRenewedSessionAsync()
    {
        var store = _folder.Open(_time);
        await store.Commit(Put(s_key, "v"));
        await store.Renew(s_key, TtlMs);
        return store;
    }

    private async Task<long> ReadTtlAsync(DataFolder folder)
    {
        await using var store = folder.Open(_time);
        return (await store.Read(s_key))!.Value.EndsAtMs - store.NowMs;
    }
}
