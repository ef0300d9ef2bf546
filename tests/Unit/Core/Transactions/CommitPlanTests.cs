using Holdfast.Configuration;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Holdfast.Tests.Http;
using Holdfast.Tests.Watching;
using Holdfast.Transactions;
using Holdfast.Transactions.Committing;
using Holdfast.Transactions.Logouts;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Transactions;

/// <summary>The plan of a commit, without a runner. A plain store stands for Kask's table.</summary>
public sealed class CommitPlanTests : IAsyncDisposable
{
    private static readonly SessionKey s_key = new("session"u8.ToArray());
    private static readonly SessionKey s_other = new("other"u8.ToArray());

    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly MeasuredMeters _meters = new();
    private readonly DataFolder _folder = new();
    private EmbeddedSessionStore? _embedded;
    private SteppedStore _store = null!;

    [Fact]
    public async Task One_read_needs_nothing_more()
    {
        using var request = await RunAsync(async transaction => await transaction.ReadAsync(s_key));

        Assert.Equal(CommitStep.Finish, Plan(request).Step);
    }

    [Fact]
    public async Task Reads_from_two_moments_are_checked()
    {
        using var request = await RunAsync(async transaction =>
        {
            await transaction.ReadAsync(s_key);
            await transaction.ReadAsync(s_other);
        });

        Assert.Equal(CommitStep.CheckReads, Plan(request).Step);
    }

    [Fact]
    public async Task A_write_that_finds_nothing_to_do_is_confirmed_only_after_a_read_from_a_standby()
    {
        using var request = await RunAsync(async transaction => await transaction.ReadAsync(s_key));

        Assert.Equal(CommitStep.CommitAtOnce, Plan(request, facts => facts with { HasReadStandby = true }).Step);
    }

    [Fact]
    public async Task A_save_checks_the_tombstones_of_its_key_and_of_its_database()
    {
        using var request = await RunAsync(SaveAsync);

        var plan = Plan(request);

        Assert.Equal((CommitStep.CommitAtOnce, s_key), (plan.Step, Assert.Single(plan.Slots).Key));
        Assert.Equal(
            [request.Transaction.Tombstones.KeyOf(s_key), Tombstones.KeyOfFlush(0)],
            plan.Guards.Select(guard => guard.Key)
        );
        Assert.All(plan.Guards, guard => Assert.Null(guard.Leaves));
    }

    [Fact]
    public async Task A_logout_leaves_a_tombstone()
    {
        using var request = await RunAsync(transaction => transaction.LogOutWithoutCountAsync(s_key));

        Assert.Equal(TombstoneKind.Logout, Assert.Single(Plan(request).Guards).Leaves);
    }

    [Fact]
    public async Task A_save_that_is_older_than_any_tombstone_is_refused()
    {
        using var request = await RunAsync(SaveAsync);

        _time.Advance(TimeSpan.FromMilliseconds(Tombstone.RetentionMs + 1));

        Assert.Equal(CommitStep.RefuseAsTooOld, Plan(request).Step);
    }

    [Fact]
    public async Task On_Kasks_table_only_a_save_that_was_held_up_and_refused_has_a_guard()
    {
        using var request = await RunAsync(SaveAsync, isPlain: true);

        Assert.Equal(CommitStep.CommitInSteps, Plan(request).Step);
        Assert.Empty(Plan(request, facts => facts with { HasWaited = true }).Guards);
        Assert.Empty(Plan(request, facts => facts with { WasCommitRefused = true }).Guards);
        Assert.Single(Plan(request, facts => facts with { HasWaited = true, WasCommitRefused = true }).Guards);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_receipt_needs_a_store_that_commits_it_with_the_changes(bool isPlain)
    {
        using var request = await RunAsync(SaveAsync, isPlain);

        var plan = Plan(request, facts => facts with { NeedsReceipts = true });

        Assert.Equal(
            isPlain ? (CommitStep.RefuseReceipt, false) : (CommitStep.CommitAtOnce, true),
            (plan.Step, plan.NeedsReceipts)
        );
    }

    public async ValueTask DisposeAsync()
    {
        await (_embedded?.DisposeAsync() ?? default);
        _meters.Dispose();
        _folder.Dispose();
    }

    private static ValueTask SaveAsync(Transaction transaction)
    {
        transaction.Put(s_key, new byte[1], expiresAtMs: 0, Intent.Save);
        return default;
    }

    /// <summary>Also checks that planning calls no store, and that a second plan has the same step.</summary>
    private CommitPlan Plan(TestRequest request, Func<CommitFacts, CommitFacts>? change = null)
    {
        var (calls, facts) = (_store.Calls, CommitFacts.Read(request));
        facts = change?.Invoke(facts) ?? facts;
        var plan = CommitPlan.For(request.Transaction, facts);
        Assert.Equal((calls, plan.Step), (_store.Calls, CommitPlan.For(request.Transaction, facts).Step));
        return plan;
    }

    private async Task<TestRequest> RunAsync(Func<Transaction, ValueTask> commands, bool isPlain = false)
    {
        _store = new(isPlain ? new MemoryStore(_time) : _embedded = _folder.Open(_time));
        TestRequest request = new(TestService.Create(new HoldfastOptions().Sessions, _store, _meters, _time), commands);
        request.Transaction.Begin();
        await request.RunAsync();
        return request;
    }

    private sealed class TestRequest(SessionService service, Func<Transaction, ValueTask> commands) : SingleRequest(service)
    {
        protected override ValueTask RunCommandAsync() => commands(Transaction);
    }
}
