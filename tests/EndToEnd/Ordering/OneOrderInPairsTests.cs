using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Proxying;
using Holdfast.Acceptance.Redis.Comparison;
using Npgsql;
using Xunit;

namespace Holdfast.Acceptance.Ordering;

/// <summary>The checker on two proxies, two instances and PostgreSQL, with each pair of tiny pages, a full disk and a move from Redis.</summary>
/// <remarks>The seed decides the requests and the faults. The machine decides how they interleave.</remarks>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class OneOrderInPairsTests
{
    private const int Clients = 3;
    private const int Rounds = 16;

    /// <summary>While the table has a row, there is no room for a new entry.</summary>
    private const string DiskSql = """
        CREATE TABLE full_disk ();
        CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT SET jit = off AS $$
        BEGIN IF EXISTS (SELECT FROM full_disk) THEN RAISE disk_full; END IF; RETURN NULL; END $$;
        CREATE TRIGGER no_space AFTER INSERT ON holdfast_entries FOR EACH ROW EXECUTE FUNCTION no_space()
        """;

    private readonly Random _random = new(TestRun.Seed);

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public async Task Random_requests_have_a_serial_order(bool hasTinyPages, bool fillsDisk, bool moves)
    {
        TestContext.Current.TestOutputHelper!.WriteLine(TestRun.Replay);
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        using var redis = moves ? await RealRedis.StartAsync() : null;
        await using KillableHoldfast one = new(StartAsync);
        await using KillableHoldfast other = new(StartAsync);
        await Task.WhenAll(one.StartAsync(), other.StartAsync());
        Uri[] addresses = [one.Address, other.Address];
        await using var proxy = await ProxyProcess.StartAsync(addresses, Redis.Waits.Longest);
        await using var otherProxy = await ProxyProcess.StartAsync(addresses, Redis.Waits.Longest);
        await postgres.AskAsync(DiskSql);
        var (served, finishing) = (0, Task.CompletedTask);

        // A move forwards in the first half. Its finish runs beside two rounds.
        for (var number = 0; number < Rounds; number++)
        {
            finishing = moves && number == Rounds / 2 ? one.Process.FinishAsync() : finishing;
            if (number == (moves ? (Rounds / 2) + 2 : 0))
            {
                await finishing;
                await Task.WhenAll(hasTinyPages ? addresses.Select(TinyPages.WaitUntilUsedAsync) : []);
            }

            Round round = new(number, [proxy, otherProxy], mayLackReceipts: fillsDisk || (moves && number < (Rounds / 2) + 2));
            await round.BeginAsync();
            await (
                moves && number == Rounds / 2
                    ? redis!.UntilAsync("holdfast:moved:", "KEYS", "holdfast:moved:*")
                    : Task.CompletedTask
            );
            await Task.WhenAll([
                .. Enumerable.Range(1, Clients).Select(client => round.VisitAsync(client, new(_random.Next()))),
                fillsDisk ? FillDiskAsync(postgres, round.Busy) : Task.CompletedTask,
                SufferAsync(_random.Next(3) > 0 && finishing.IsCompleted ? one : other, number, round.Busy),
            ]);
            await Task.WhenAll(proxy.UntilAllServeAsync(), otherProxy.UntilAllServeAsync());
            await round.CheckAsync();
            served += round.HasServedAll ? 1 : 0;
        }

        Assert.True(served >= Rounds / 4, $"Only {served} rounds had no request in doubt.");

        Task<HoldfastProcess> StartAsync(string _, (string, string) port) =>
            Moves.StartOnPostgresAsync(
                RealPostgres.UrlOf(postgres.Address),
                [.. Moves.Settings(redis?.Address), port, .. hasTinyPages ? new[] { TinyPages.Setting } : []]
            );
    }

    private TimeSpan DrawDuration() => TimeSpan.FromMilliseconds(_random.Next(50, 1200));

    private async Task FillDiskAsync(RealPostgres postgres, Task start)
    {
        var duration = DrawDuration();
        await using var connection = await postgres.ConnectAsync();
        await using NpgsqlCommand fill = new("INSERT INTO full_disk DEFAULT VALUES", connection);
        await start.WithinLimitAsync();
        await fill.ExecuteNonQueryAsync();
        await Task.Delay(duration, TimeProvider.System);
        await postgres.AskAsync("DELETE FROM full_disk");
    }

    private async Task SufferAsync(KillableHoldfast instance, int round, Task start)
    {
        var duration = DrawDuration();
        await start.WithinLimitAsync();
        if (round % 8 == 5)
        {
            instance.Process.Signal(HoldfastProcess.SigKill);
            await instance.RestartAsync();
        }
        else if (round % 2 == 0)
        {
            instance.Freeze();
            await Task.Delay(duration, TimeProvider.System);
            instance.Wake();
        }
    }
}
