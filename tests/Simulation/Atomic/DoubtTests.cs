using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Simulation.Tests.Atomic;

/// <summary>The cluster applies a write, and all its answers are lost for longer than the write waits.</summary>
public sealed class DoubtTests
{
    [Fact]
    public void A_plain_write_that_is_resolved_does_not_undo_the_logout_that_came_after_it()
    {
        using AtomicSite site = new(isScripted: true);
        var (first, second) = (site.Start().Entries!, site.Start().Entries!);
        var doubt = CommitUnanswered(site, first, Put(Key("session"), "in"));
        Assert.Equal("in", site.Await(second.Text(Key("session"))));
        Assert.Equal(StoreStatus.Ok, site.Await(second.Commit(new Change(ChangeKind.Delete, Key("session")))));

        Assert.Equal(WriteResult.Ok, Resolve(site, doubt));

        Assert.Null(site.Await(second.Text(Key("session"))));
    }

    [Theory]
    [InlineData("none")]
    [InlineData("another instance")]
    [InlineData("the same instance")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void An_atomic_write_is_found_to_be_applied_whoever_has_written_since(string writer)
    {
        using AtomicSite site = new(isScripted: true);
        var (first, second) = (site.Start("*").Entries!, site.Start("*").Entries!);
        site.Run(35);
        site.Await(first.Commit(Put(Key("count"), "1")));
        var basis = site.Await(first.ReadAsync(Key("count"), default).AsTask()).Entry!.Value;
        var doubt = CommitUnanswered(site, first, Put(Key("count"), "2") with { Condition = Condition.Unchanged, Basis = basis });
        Assert.Equal("2", site.Await(second.Text(Key("count"))));
        if (writer != "none")
        {
            Assert.Equal(
                StoreStatus.Ok,
                site.Await((writer == "the same instance" ? first : second).Commit(Put(Key("count"), "3")))
            );
        }

        Assert.Equal(WriteResult.Ok, Resolve(site, doubt));

        Assert.Equal(writer == "none" ? "2" : "3", site.Await(second.Text(Key("count"))));
    }

    [Fact]
    public void Deletes_of_several_keys_go_on_where_they_were_stopped()
    {
        using AtomicSite site = new(isScripted: true);
        var store = site.Start().Entries!;
        string[] keys = ["a", "b"];
        Array.ForEach(keys, key => site.Await(store.Commit(Put(Key(key), "in"))));

        var doubt = CommitUnanswered(site, store, [.. keys.Select(key => new Change(ChangeKind.Delete, Key(key)))]);

        Assert.Equal(WriteResult.Ok, Resolve(site, doubt));
        Assert.All(keys, key => Assert.Null(site.Await(store.Text(Key(key)))));
    }

    /// <summary>Returns the doubt, when the cluster works again.</summary>
    private static WriteResult CommitUnanswered(AtomicSite site, IEntryStore store, params Change[] changes)
    {
        site.Run(5);
        site.Scripted!.LosesAnswers = true;
        var result = site.Await(store.CommitAsync(changes, default).AsTask());
        Assert.Equal(StoreStatus.Unavailable, result.Status);
        site.Scripted.LosesAnswers = false;
        site.Run(60);
        return result;
    }

    private static WriteResult Resolve(AtomicSite site, WriteResult doubt) => site.Await(doubt.Resolve!(default).AsTask());
}
