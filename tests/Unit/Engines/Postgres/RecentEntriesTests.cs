using Holdfast.Engines.Postgres.Requests;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class RecentEntriesTests
{
    private static readonly Change s_put = new(ChangeKind.Put, new("k"u8.ToArray()))
    {
        Value = new(new byte[3]),
        IsValueImmutable = true,
    };

    private readonly RecentEntries _recent = new();
    private readonly RowChange _row = RowChange.Of(s_put, ids: null, nowMs: 0);

    [Fact]
    public void A_copy_follows_the_commits_of_its_key()
    {
        _recent.NoteCommit([_row], WriteResult.Ok, nowMs: 0);
        var written = _recent.Find(_row.Key, nowMs: 0)!.Value;
        Assert.Equal(_row.Version, written.Version);
        Assert.Null(_recent.Find(_row.Key, RecentEntries.LifeMs));

        Commit(new(ChangeKind.Renew, s_put.Key, Condition.Unchanged) { Basis = written, EndsAtMs = 500 });
        Assert.Equal(_row.Version, _recent.Find(_row.Key, nowMs: 499)?.Version);
        Assert.Null(_recent.Find(_row.Key, nowMs: 500));

        Commit(new(ChangeKind.Delete, s_put.Key));
        Assert.Null(_recent.Find(_row.Key, nowMs: 0));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(RecentEntries.MaxValueBytes + 1, true)]
    public void A_borrowed_or_large_value_leaves_no_copy(int bytes, bool isImmutable)
    {
        Commit(s_put);
        Commit(s_put with { Value = new(new byte[bytes]), IsValueImmutable = isImmutable });

        Assert.Null(_recent.Find(_row.Key, nowMs: 0));
    }

    [Theory]
    [InlineData(RecentEntries.DistrustMs - 1, false)]
    [InlineData(RecentEntries.DistrustMs, true)]
    public void After_a_conflict_a_key_gets_no_copy_for_a_while(long nowMs, bool hasCopy)
    {
        Commit(s_put);
        _recent.NoteCommit([_row], WriteResult.Exists, nowMs: 0);

        _recent.Remember(_row.Key, _row.Result, nowMs);

        Assert.Equal(hasCopy, _recent.Find(_row.Key, nowMs) is not null);
    }

    private void Commit(Change change) =>
        _recent.NoteCommit([RowChange.Of(change, ids: null, nowMs: 0)], WriteResult.Ok, nowMs: 0);
}
