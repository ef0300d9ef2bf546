using System.Net;
using System.Security.Cryptography;
using System.Text;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>A flush or a bulk delete locks its database.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LockedDatabaseTests
{
    [Fact]
    public async Task Bulk_writes_take_turns_and_fail_no_save()
    {
        const int Keys = 1500;
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            HoldfastProcess.LongPostgresTimeout
        );
        await using var user = await RedisSocket.ConnectAsync(holdfast.Redis!);

        var jobs = Task.WhenAll(Enumerable.Range(0, 3).Select(WriteAndDeleteAsync));
        do
        {
            Assert.Equal("+OK\r\n", await user.AskAsync("SET", "s", "in"));
        } while (!jobs.IsCompleted);

        await jobs;
        Assert.Equal(":1\r\n", await user.AskAsync("DBSIZE"));

        async Task WriteAndDeleteAsync(int job)
        {
            await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
            var name = $"{job, 200}"; // a long key shares its record with the key that is named as its hash
            string[] keys =
            [
                name,
                Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(name))),
                .. Enumerable.Range(2, Keys - 2).Select(key => $"{job}:{key}"),
            ];
            Assert.Equal("+OK\r\n", await client.AskAsync(["MSET", .. keys.SelectMany(key => new[] { key, "in" })]));
            Assert.Equal($":{Keys}\r\n", await client.AskAsync(["DEL", .. keys]));
        }
    }

    [Fact]
    public async Task Writes_to_a_locked_database_wait_without_an_error_and_other_requests_go_on()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            HoldfastProcess.LongPostgresTimeout,
            ("HOLDFAST__POSTGRES__CONNECTIONS", "1")
        );
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        using HttpClient http = new();
        using StringContent session = new("in");
        Task<HttpResponseMessage> saving;

        await using (await postgres.BeginAsync("SELECT pg_advisory_xact_lock('holdfast_entries'::regclass::integer, 0)"))
        {
            saving = http.PostAsync(new Uri(holdfast.Sessions, "s"), session);
            await postgres.WaitUntilAsync("SELECT EXISTS (SELECT FROM holdfast_receipts WHERE 4 = ANY (outcomes))");

            Assert.Equal(
                ["$-1", "+OK", "+OK", "+OK"],
                await client.PipelineAsync("GET s", "SELECT 1", "SET other in", "SELECT 0")
            );
            Assert.False(saving.IsCompleted);
        }

        using var response = await saving;
        Assert.Equal((HttpStatusCode.Created, "$2\r\nin\r\n"), (response.StatusCode, await client.AskAsync("GET", "s")));
    }
}
