using Holdfast.Lab.Cql.Planning;
using Holdfast.Lab.Simulation;
using Holdfast.Lab.Storage;
using Holdfast.Lab.Tests.Cql.Planning;
using Holdfast.Lab.Tests.Model;
using Xunit;
using static Holdfast.Lab.Tests.Cluster.TransactionLab;

namespace Holdfast.Lab.Tests.Cluster;

/// <summary>The conditional UPDATE as a client sees it.</summary>
public sealed class TransactionTests
{
    private const string Cas = "0003434153";

    private readonly TransactionLab lab = new();

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void The_result_names_its_columns_and_has_the_version_of_a_row_that_refuted_the_condition(byte version)
    {
        const string Head = "00000002" + "00000001";
        const string Applied = "00026b73" + "000174" + "00095b6170706c6965645d" + "0004";
        Assert.Equal(Head + "00000001" + Applied + "00000001" + "0000000100", Hex(lab.Write(0, 7, 8, version: version)));
        Assert.Equal(Head + "00000001" + Applied + "00000001" + "0000000101", Hex(lab.Write(0, null, 1, version: version)));
        Assert.Equal(
            Head + "00000002" + Applied + "000776657273696f6e" + "0002" + "00000001" + "0000000100" + "000000080000000000000001",
            Hex(lab.Write(1, null, 2, version: version))
        );
        Assert.Equal(1, lab.Version(2));
    }

    [Fact]
    public void An_expired_row_matches_null()
    {
        Assert.True(IsApplied(lab.Write(0, null, 1, ttl: 2)));
        lab.Cluster.Run(3);
        Assert.True(IsApplied(lab.Write(1, null, 2)));
    }

    [Fact]
    public void A_later_write_wins_although_the_clock_of_the_earlier_coordinator_was_ahead()
    {
        lab.Cluster.Fault("clock-skew", 0);
        for (var next = 1; next <= 6; next++)
        {
            Assert.True(IsApplied(lab.Write(next % 3, next == 1 ? null : next - 1, next)));
            Assert.Equal(next, lab.Version(1));
        }
    }

    [Fact]
    public void Racing_coordinators_have_one_winner_at_most_under_random_faults()
    {
        string[] kinds = ["kill", "pause", "cut-in", "cut-out", "cut", "loss", "latency", "slow", "disk-full", "clock-skew"];
        var (won, unknown) = (0, 0);
        for (ulong seed = 1; seed <= 40; seed++)
        {
            var raced = new TransactionLab(seed);
            var random = new Randomness(seed);
            var answers = raced.Race(0, 1, 2, 0, 1, 2);
            raced.Cluster.Run(random.NextDouble() * 0.005);
            var fault = RandomFaults.Draw(random.Pick(kinds), raced.Cluster.Cluster, random);
            raced.Cluster.Faults.Apply(fault with { Nodes = [raced.Cluster[random.Next(3)].Name] });
            raced.Cluster.Run(100);

            var winners = Enumerable.Range(0, answers.Count).Where(i => IsApplied(answers[i]())).ToList();
            Assert.True(winners.Count <= 1, $"seed {seed}");
            var outcome = raced.Write(0, -1, 9);
            Assert.False(outcome.IsError, $"seed {seed}");
            Assert.All(winners, i => Assert.Equal((i % 3) + 1, raced.Version()));
            var refutations = answers.Select(a => a()).Where(f => f is { IsError: false } && !IsApplied(f));
            Assert.All(refutations, f => Assert.Equal(raced.Version(), LastNumber(f!)));
            won += winners.Count;
            unknown += answers.Count(a => a() is { IsError: true, Code: 0x1700 });
        }

        Assert.True(won > 0 && unknown > 0, $"{won} won, {unknown} unknown");
    }

    [Theory]
    [InlineData(4, "")]
    [InlineData(5, "0000")]
    public void A_timeout_before_the_proposal_has_no_effect(byte version, string contentions)
    {
        lab.Cluster.Fault("cut", 0);
        var error = lab.Write(0, null, 1, version: version);
        Assert.Equal((0x1100, "0009" + "00000001" + "00000002" + Cas + contentions), (error.Code, FrameLab.FieldsOf(error)));
        lab.Cluster.Faults.HealAll();
        Assert.True(IsApplied(lab.Write(1, null, 2)));
    }

    [Fact]
    public void A_proposal_that_timed_out_is_finished_by_a_later_transaction()
    {
        var answer = lab.Send(0, null, 1);
        Assert.NotNull(lab.Cluster.Until(() => HasAccepted(1) || HasAccepted(2), 1));
        lab.Cluster.Fault("cut-in", 0);
        lab.Cluster.Run(3);
        Assert.Equal(0x1100, answer()!.Code);
        Assert.Null(lab.Version(1));

        Assert.Equal(1, LastNumber(lab.Write(1, null, 2)));
        Assert.Equal(1, lab.Version(2));
    }

    [Theory]
    [InlineData(4, Cas)]
    [InlineData(5, "000653494d504c45" + "0000")]
    public void A_commit_that_the_other_data_centre_misses_times_out_and_has_effect(byte version, string writeType)
    {
        lab.Cluster.Fault("cut-dc", 3);
        var error = lab.Write(0, null, 1, EachQuorum, version);
        Assert.Equal((0x1100, "0007" + "00000003" + "00000004" + writeType), (error.Code, FrameLab.FieldsOf(error)));
        Assert.Equal(1, lab.Version(1));
    }

    [Fact]
    public void Unavailable_for_the_commit_takes_effect_later_and_the_other_data_centre_has_its_own_winner()
    {
        lab.Cluster.Fault("cut-dc", 3);
        lab.Cluster.Run(60);
        var error = lab.Write(0, null, 1, EachQuorum);
        Assert.Equal((0x1000, "0007" + "00000002" + "00000000"), (error.Code, FrameLab.FieldsOf(error)));
        Assert.Null(lab.Version());
        Assert.Equal(1, LastNumber(lab.Write(1, null, 2)));
        Assert.True(IsApplied(lab.Write(3, null, 3)));
    }

    [Fact]
    public void A_coordinator_that_sees_no_local_quorum_is_unavailable()
    {
        lab.Cluster.Fault("cut", 0);
        lab.Cluster.Run(60);
        var error = lab.Write(0, null, 1);
        Assert.Equal((0x1000, "0009" + "00000002" + "00000001"), (error.Code, FrameLab.FieldsOf(error)));
    }

    [Theory]
    [InlineData("UPDATE ks.t SET kind = 1 WHERE key = 0x00 IF EXISTS", "ends too early")]
    [InlineData("UPDATE ks.t SET kind = 1 WHERE key = 0x00 IF version > 1", "not part of the lab")]
    [InlineData("DELETE FROM ks.t WHERE key = 0x00 IF version = 1", "not part of the lab")]
    [InlineData("UPDATE ks.t USING TIMESTAMP 1 SET kind = 1 WHERE key = 0x00 IF version = 1", "custom timestamp")]
    [InlineData("UPDATE ks.t SET kind = 1 WHERE key = 0x00 IF version = 1", "LOCAL_SERIAL")]
    public void Other_forms_are_refused(string query, string reason) =>
        Assert.Contains(reason, lab.Query(query).Message, StringComparison.Ordinal);

    [Fact]
    public void Entries_are_scanned_by_token()
    {
        lab.Write(0, null, 1);
        const string Scan = "SELECT token(key), key, ends_at_ms, hides_until_ms FROM ks.t WHERE token(key) > ";
        var token = Murmur3Partitioner.Token([0x6b]);
        var row = "00000001" + $"00000008{token:x16}" + "000000016b" + "000000080000000000000002" + "ffffffff";
        Assert.EndsWith(row, Hex(lab.Query($"{Scan}{long.MinValue} LIMIT 1000")), StringComparison.Ordinal);
        Assert.EndsWith("0002" + "00000000", Hex(lab.Query($"{Scan}{token} LIMIT 1000")), StringComparison.Ordinal);
        Assert.EndsWith("00000001" + "000000016b", Hex(lab.Query("SELECT key FROM ks.t LIMIT 200")), StringComparison.Ordinal);
    }

    [Fact]
    public void Scans_and_rows_of_a_partition_take_bound_values()
    {
        var replica = new SingleReplica("CREATE TABLE ks.n (scope text, name text, value text, PRIMARY KEY (scope, name))");
        foreach (var (name, ttl) in new[] { ("a", 0), ("b", 5), ("c", 60) })
        {
            replica.Run($"INSERT INTO ks.n (scope, name, value) VALUES ('s', '{name}', 'v') USING TTL ?", SingleReplica.Int(ttl));
        }

        replica.Run("DELETE FROM ks.n WHERE scope = 's' AND name = ?", SingleReplica.Text("a"));
        replica.NowMicros += 10_000_000;
        Assert.Equal("c"u8.ToArray(), Assert.Single(replica.Run("SELECT name, value FROM ks.n WHERE scope = 's'").Rows)[0]);
        var first = SingleReplica.Bigint(long.MinValue);
        Assert.Single(replica.Run("SELECT token(scope), name FROM ks.n WHERE token(scope) > ? LIMIT 1000", first).Rows);
    }

    private bool HasAccepted(int node)
    {
        var disk = lab.Cluster[node].Disk;
        var table = disk.Schema.State.Resolve(new("ks", "t"), null).Id;
        var key = new PartitionKey([0x6b], Murmur3Partitioner.Token([0x6b]));
        return new PaxosLog(disk.Store, table, key).Read().Accepted.Update is not null;
    }

    private static string Hex(WireClient.Frame frame) => Convert.ToHexStringLower(frame.Body);
}
