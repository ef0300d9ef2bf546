using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Without any setting, a Redis command on Kask's table does what Redis does, or is refused.</summary>
public sealed class KasksTableTests
{
    private const string Id = "4nhq0li165ve593kl0f2k3dkh9b7c1aa";
    private const string OfDjango = $":1:django.contrib.sessions.cache{Id}";

    [Theory]
    [InlineData("SET job mine NX PX 30000")]
    [InlineData("SETNX job mine")]
    [InlineData("MSETNX job mine")]
    [InlineData($"SET PHPREDIS_SESSION:{Id}_LOCK host|17 NX PX 30000")]
    [InlineData($"SET session:{Id} owner EX 10 NX")]
    [InlineData($"SET payment:{Id} {{}} NX EX 86400")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_lock_is_refused_with_the_remedy(string take) =>
        Run(
            async (_, redis) =>
            {
                Assert.Matches("^-ERR .*cassandra.atomic_keys", await redis.AskAsync(take.Split(' ')));
                await redis.ExpectAsync($"EXISTS {take.Split(' ')[1]} -> :0");
            }
        );

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_new_session_is_created_but_the_id_of_an_ended_one_is_refused() =>
        Run(
            async (site, redis) =>
            {
                await redis.ExpectAsync($"SET {OfDjango} in NX EX 600 -> +OK", $"SET {OfDjango} again NX -> $-1");
                await redis.ExpectAsync($"GET {OfDjango} -> $2 in", $"DEL {OfDjango} -> :1");
                await site.PassAsync(5);

                await redis.ExpectAsync($"SET {OfDjango} again NX EX 600 -> -ERR a final logout", $"GET {OfDjango} -> $-1");
            }
        );

    [Fact]
    public void A_string_without_a_TTL_never_expires() =>
        Run((_, redis) => redis.ExpectAsync("SET key value -> +OK", "TTL key -> :-1"));

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_renewed_key_ends_when_its_TTL_says() =>
        Run(
            async (site, redis) =>
            {
                await redis.ExpectAsync("SET longer value EX 10 -> +OK", "EXPIRE longer 100 -> :1");
                await redis.ExpectAsync("SET shorter value EX 108 -> +OK", "EXPIRE shorter 100 -> :1");
                await site.PassAsync(98);
                await redis.ExpectAsync("EXISTS longer shorter -> :2");

                await site.PassAsync(3);

                await redis.ExpectAsync("EXISTS longer shorter -> :0");
            }
        );

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_delete_counts_only_the_keys_that_existed() =>
        Run(
            (_, redis) =>
                redis.ExpectAsync(
                    "SET token value -> +OK",
                    "DEL token other -> :1",
                    "DEL token -> :0",
                    $"UNLINK {OfDjango} -> :0"
                )
        );

    private static void Run(Func<ProxySite, RedisSocket, Task> test) =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site => await test(site, (await site.StartAsync()).Connect()));
}
