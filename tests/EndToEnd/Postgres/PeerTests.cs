using System.Text.Json;
using Holdfast.Acceptance.Move;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>What instances on one database know of each other.</summary>
public sealed class PeerTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_status_lists_all_instances_and_names_what_differs_and_who_cannot_be_reached()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        string url = RealPostgres.UrlOf(postgres.Address);
        using TemporaryFolder folder = new();
        await using HoldfastProcess usual = await HoldfastProcess.StartOnPostgresAsync(url);
        await using HoldfastProcess other = await HoldfastProcess.StartOnPostgresAsync(
            url,
            ("HOLDFAST__SESSIONS__FINAL_LOGOUT", "60s"),
            ("HOLDFAST__SESSIONS__FINAL_LOGOUT_PREFIXES", "sess:"),
            ("HOLDFAST__REDIS__PASSWORD", "secret"),
            ("HOLDFAST__LISTING__KEY_FILE", folder.Write("listing.key", new string('k', 32))),
            ("HOLDFAST__READINESS__ADVERTISE_URL", $"http://127.0.0.1:{Ports.Free()}")
        );

        await UntilStatesAsync(other, "Serving", "Serving");
        await UntilStatesAsync(usual, "Serving", "Unreachable");

        string status = (await usual.RunAsync("status")).Output.ReplaceLineEndings(" ");
        Assert.Matches($@"{usual.Root.Authority} +Serving +\d+\.\d+\.\d+ \(this one\)", status);
        Assert.Matches($@"{other.Root.Authority} +Unreachable +\d+\.\d+\.\d+", status);
        Assert.Contains("readiness.advertise_url", status);
        Assert.Contains("warning: the time in sessions.final_logout must be the same", status);
        Assert.Contains("warning: listing.key_file must be the same", status);
        Assert.Contains("warning: the use of redis.password or access.file must be the same", status);
        Assert.DoesNotContain("default_ttl", status);

        other.Signal(HoldfastProcess.SigTerm);
        await UntilStatesAsync(usual, "Serving");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task An_instance_whose_own_read_fails_counts_as_serving_while_its_clients_can_read()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        string url = RealPostgres.UrlOf(postgres.Address);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(url);
        await using (var store = await Stores.OpenAsync(url))
        {
            await store.Commit(Put(RecordFamilies.StorageId.Key, "v", long.MaxValue));
        }

        await postgres.AskAsync($"UPDATE holdfast_entries SET entry = '' WHERE ends_at_ms = {long.MaxValue}");
        await UntilStatesAsync(holdfast, "NoStorage");

        Task serving = UntilStatesAsync(holdfast, "Serving");
        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        while (!serving.IsCompleted)
        {
            Assert.Equal(Moves.Null, await client.AskAsync("GET", "k"));
        }

        await serving;
    }

    /// <summary>Waits until an instance sees itself and its peers in these states.</summary>
    internal static async Task UntilStatesAsync(HoldfastProcess instance, params string[] states)
    {
        using HttpClient http = new();
        await Eventually.TrueAsync(
            async () =>
                JsonElement
                    .Parse(await http.GetStringAsync(new Uri(instance.Admin, "admin/status")))
                    .GetProperty("instances")
                    .EnumerateArray()
                    .Select(one => one.GetProperty("state").GetString())
                    .SequenceEqual(states),
            string.Join(", ", states)
        );
    }
}
