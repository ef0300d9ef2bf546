using System.Net;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>A flush or a bulk delete locks its database. Here a transaction of the test holds that lock.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LockedDatabaseTests
{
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
