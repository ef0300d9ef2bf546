using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Simulation.Tests.Requests;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Simulation.Tests.Atomic;

/// <summary>All instances put a key into the same table, also while patterns come and go.</summary>
public sealed class PatternTests
{
    private static readonly SessionKey s_key = Key("s:1");

    [Fact]
    public void On_a_new_cluster_a_pattern_holds_at_once()
    {
        using AtomicSite site = new();
        var store = site.Start("s:*");

        Assert.False(store.Entries!.IsPlainKey(s_key));
        Assert.False(store.Entries!.IsPlainKey(Key("other", database: 1)));
        Assert.True(store.Entries!.IsPlainKey(Key("other")));
        Assert.Equal("", WarningsOf(store));
    }

    [Fact]
    public void Without_the_tables_sessions_are_served_and_the_operator_is_told()
    {
        using AtomicSite site = new(hasTables: false);
        var store = site.Start("s:*");

        Assert.Equal(StoreStatus.Ok, site.Await(store.Entries!.Commit(Put(s_key, "in"))));
        Assert.True(store.Entries!.IsPlainKey(Key("other", database: 1)));
        Assert.Contains("run 'holdfast schema apply'", WarningsOf(store));

        site.CreateTables();
        site.Run(30);
        Assert.False(store.Entries!.IsPlainKey(s_key));
        Assert.Equal("in", site.Await(store.Entries!.Text(s_key)));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_new_pattern_waits_for_all_instances_and_no_write_or_logout_is_lost_meanwhile()
    {
        using AtomicSite site = new();
        var lacking = site.Start();
        site.Await(lacking.Entries!.Commit(Put(Key("s:idle"), "in")));
        var first = site.Start("s:*");

        TakeTurns(site, first, lacking, seconds: 40);
        Assert.True(first.Entries!.IsPlainKey(s_key));
        Assert.Contains("add it on instance1", WarningsOf(first));

        site.Kill(lacking);
        var second = site.Start("s:*");
        TakeTurns(site, first, second, seconds: 60);
        Assert.False(first.Entries!.IsPlainKey(s_key) || second.Entries!.IsPlainKey(s_key));
        Assert.Equal("in", site.Await(second.Entries!.Text(Key("s:idle"))));
    }

    [Fact]
    public void An_instance_without_the_pattern_follows_the_cluster()
    {
        using AtomicSite site = new();
        var first = site.Start("s:*");
        var lacking = site.Start();

        Assert.False(lacking.Entries!.IsPlainKey(s_key));
        Assert.Contains("follows it without having it", WarningsOf(lacking));
        TakeTurns(site, first, lacking, seconds: 2);
    }

    [Fact]
    public void A_delete_clears_both_tables_and_an_end_uncovers_no_older_value()
    {
        using AtomicSite site = new();
        var store = site.Start("s:*");
        var ended = Key("s:2");
        site.Await(store.SetAsync(s_key, new("old"u8.ToArray()), default, default).AsTask());
        site.Await(store.SetAsync(ended, new("old"u8.ToArray()), default, default).AsTask());

        site.Await(store.Entries!.Commit(new Change(ChangeKind.Delete, s_key)));
        site.Await(store.Entries!.Commit(Put(ended, "short", store.Entries!.NowMs + 1000)));
        site.Run(2);

        Assert.Equal(StoreStatus.NotFound, site.Await(store.GetAsync(s_key, default).AsTask()).Status);
        Assert.Equal((null, null), (site.Await(store.Entries!.Text(s_key)), site.Await(store.Entries.Text(ended))));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_pattern_is_removed_only_when_it_has_no_live_entry()
    {
        using AtomicSite site = new();
        var before = site.Start("s:*");
        site.Await(before.Entries!.Commit(Put(Key("s:live"), "in", kind: EntryKind.Hash)));
        site.Kill(before);
        var (first, second) = (site.Start(), site.Start());

        site.Run(90);
        Assert.Contains("the removal of the pattern 's:*' is refused", WarningsOf(first));
        Assert.Equal("in", site.Await(first.Entries!.Text(Key("s:live"))));

        site.Await(first.Entries!.Commit(new Change(ChangeKind.Delete, Key("s:live"))));
        Assert.True(site.Lab.Scheduler.RunUntil(() => first.Entries!.IsPlainKey(s_key), TimeSpan.FromMinutes(2)));
        TakeTurns(site, first, second, seconds: 60);
        Assert.Contains("Its keys are in Kask's table again", site.Log);
        Assert.Equal("", WarningsOf(first) + WarningsOf(second));
    }

    [Fact]
    public void A_key_stays_atomic_while_its_pattern_is_replaced_by_a_wider_one()
    {
        using AtomicSite site = new();
        var before = site.Start("s:*");
        site.Await(before.Entries!.Commit(Put(Key("other"), "in")));
        site.Kill(before);
        var store = site.Start("*");

        Assert.False(site.Lab.Scheduler.RunUntil(() => store.Entries!.IsPlainKey(s_key), TimeSpan.FromMinutes(2)));
        Assert.Contains("No instance has 's:*'", site.Log);
    }

    [Fact]
    public void A_cluster_with_only_atomic_entries_is_not_new_and_the_operator_sees_the_wait()
    {
        using AtomicSite site = new();
        var before = site.Start();
        site.Await(before.Entries!.Commit(Put(Key("other", database: 1), "in")));
        site.Kill(before);
        var store = site.Start("s:*");

        Assert.True(site.Lab.Scheduler.RunUntil(() => site.Log.Contains("All instances have"), TimeSpan.FromMinutes(1)));
        site.Run(1);
        Assert.True(store.Entries!.IsPlainKey(s_key));
        Assert.Contains("takes effect within 15 seconds", WarningsOf(store));
        site.Run(15);
        Assert.Equal((false, ""), (store.Entries!.IsPlainKey(s_key), WarningsOf(store)));
    }

    [Fact]
    public void A_longer_deadline_lengthens_the_notice_of_a_new_pattern_at_all_instances()
    {
        using AtomicSite site = new() { Deadline = TimeSpan.FromSeconds(32.8) };
        var before = site.Start();
        site.Await(before.Entries!.Commit(Put(Key("other"), "in")));
        site.Kill(before);
        var store = site.Start("s:*");

        Assert.True(site.Lab.Scheduler.RunUntil(() => site.Log.Contains("All instances have"), TimeSpan.FromMinutes(1)));
        site.Deadline = TimeSpan.FromSeconds(2.8);
        var usual = site.Start("s:*");
        site.Run(40);
        Assert.True(store.Entries!.IsPlainKey(s_key) && usual.Entries!.IsPlainKey(s_key));
        Assert.Contains("takes effect within 45 seconds", WarningsOf(store));
        site.Run(6);
        Assert.False(store.Entries!.IsPlainKey(s_key) || usual.Entries!.IsPlainKey(s_key));
    }

    [Fact]
    public void A_longer_deadline_lengthens_the_notice_of_a_removal()
    {
        using AtomicSite site = new() { Deadline = TimeSpan.FromSeconds(32.8) };
        site.Kill(site.Start("s:*"));
        var store = site.Start();

        Assert.True(site.Lab.Scheduler.RunUntil(() => store.Entries!.IsPlainKey(s_key), TimeSpan.FromMinutes(2)));
        site.Run(40);
        Assert.DoesNotContain("Its keys are in Kask's table again", site.Log);
        site.Run(60);
        Assert.Contains("Its keys are in Kask's table again", site.Log);
    }

    [Fact]
    public void An_ended_entry_does_not_stop_a_removal_and_uncovers_nothing()
    {
        using AtomicSite site = new();
        var before = site.Start("s:*");
        site.Await(before.SetAsync(s_key, new("old"u8.ToArray()), default, default).AsTask());
        site.Await(before.Entries!.Commit(Put(s_key, "short", before.Entries!.NowMs + 1000)));
        site.Kill(before);
        var store = site.Start();

        site.Run(90);
        Assert.Contains("No instance has 's:*'", site.Log);
        Assert.Null(site.Await(store.Entries!.Text(s_key)));
    }

    [Fact]
    public void A_pattern_comes_back_if_it_got_an_entry_while_it_began_to_leave()
    {
        using AtomicSite site = new();
        site.Kill(site.Start("s:*"));
        var (first, second) = (site.Start(), site.Start());
        bool IsLeavingAt(CassandraSessionStore store) => store.Entries!.IsPlainKey(s_key);
        Assert.True(site.Lab.Scheduler.RunUntil(() => IsLeavingAt(first) || IsLeavingAt(second), TimeSpan.FromMinutes(1)));
        var late = IsLeavingAt(first) ? second : first;
        Assert.Equal(StoreStatus.Ok, site.Await(late.Entries!.Commit(Put(s_key, "in", kind: EntryKind.Hash))));

        site.Run(60);
        Assert.False(IsLeavingAt(first) || IsLeavingAt(second));
        Assert.Contains("the removal of the pattern 's:*' is refused", WarningsOf(first));
    }

    [Fact]
    public void One_replica_that_lacks_a_known_pattern_does_not_end_it()
    {
        using AtomicSite site = new(isScripted: true);
        var store = site.Start("s:*");
        site.Scripted!.Script = asked =>
            asked is { IsUsers: true, Timestamp: null } && asked.Body.AsSpan().IndexOf("all"u8) >= 0
                ? (asked.Level == ConsistencyLevel.LocalOne ? Reply.Nothing : Reply.Silence)
                : null;

        Assert.False(site.Lab.Scheduler.RunUntil(() => store.Entries!.IsPlainKey(s_key), TimeSpan.FromSeconds(30)));
        Assert.Contains("the patterns cannot be read", WarningsOf(store));
        Assert.Equal(StoreStatus.Ok, site.Await(store.Entries!.Commit(Put(s_key, "in", kind: EntryKind.Hash))));
    }

    private static string WarningsOf(CassandraSessionStore store) =>
        string.Join(
            '\n',
            store.Warnings.Select(warning => warning.Text).Where(text => text.Contains("atomic_keys", StringComparison.Ordinal))
        );

    /// <summary>Each instance must see the other one's last write and logout.</summary>
    private static void TakeTurns(AtomicSite site, CassandraSessionStore one, CassandraSessionStore other, int seconds)
    {
        var until = site.Lab.Scheduler.Now + TimeSpan.FromSeconds(seconds);
        for (var turn = 0; site.Lab.Scheduler.Now < until; turn++)
        {
            var (writer, reader) = turn % 2 == 0 ? (one.Entries!, other.Entries!) : (other.Entries!, one.Entries!);
            var value = turn % 3 == 2 ? null : $"{turn}";
            Assert.Equal(
                StoreStatus.Ok,
                site.Await(writer.Commit(value is null ? new(ChangeKind.Delete, s_key) : Put(s_key, value)))
            );
            Assert.Equal(value, site.Await(reader.Text(s_key)));
            site.Run(0.05);
        }
    }
}
