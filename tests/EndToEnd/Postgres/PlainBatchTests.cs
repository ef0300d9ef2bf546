using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>One statement stores a batch of plain saves. It must give the results of saving them one by one.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class PlainBatchTests
{
    private const string Far = "9000000000000";

    [Fact]
    public async Task The_last_save_of_a_key_wins_unless_it_is_too_late_or_behind_a_tombstone()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var store = await Stores.OpenAsync(RealPostgres.UrlOf(postgres.Address));

        Assert.Equal("{0,0,0} 3", await SaveThriceAsync(batch: 1));
        Assert.Equal("{0,0,3} 2", await SaveThriceAsync(batch: 2, lastDeadline: "1"));
        Assert.Equal("{0,1,1} 1", await SaveThriceAsync(batch: 3, firstLeavesTombstone: true));
        Assert.Equal("{1,1,1} 1", await SaveThriceAsync(batch: 4));

        // Returns the outcomes, and the version that is stored.
        async Task<string> SaveThriceAsync(int batch, string lastDeadline = Far, bool firstLeavesTombstone = false)
        {
            var outcomes = await postgres.AskAsync(
                $$"""
                SELECT holdfast_commit(1, {{batch}}, 0, 1, '{0}', false, '{1}', '{2,4,6}', '{ {{Far}}, {{Far}}, {{lastDeadline}} }',
                  '{1,{{(firstLeavesTombstone ? 1 : 0)}},1,0,1,0}', '{0,1,0,1,0,1}', pair || pair || pair, zeros, zeros,
                  array_fill({{Far}}, '{6}'), '{1,1,2,2,3,3}', '{a,a,b,b,c,c}')::text
                FROM (VALUES (ARRAY['\x0001', '\x1001']::bytea[], array_fill(0::bigint, '{6}'))) AS given (pair, zeros)
                """
            );
            var version = await postgres.AskAsync(@"SELECT version FROM holdfast_entries WHERE key = '\x0001'");
            return $"{outcomes} {version}";
        }
    }
}
