using Holdfast.Acceptance.Load;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>The process dies at any moment, and nothing that was acknowledged is lost.</summary>
public sealed class KillTests
{
    [Theory]
    [InlineData("sync")]
    [InlineData("relaxed")]
    public async Task What_was_acknowledged_before_SIGKILL_is_there_after_a_restart(string durability)
    {
        int rounds = TestRun.Count(2, whenLong: 6, whenSoak: 20);
        Random random = new(TestRun.Seed);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("holdfast-crash-");
        try
        {
            Writers writers = new(clients: 16, keysEach: 40, TestRun.Seed);
            string data = Path.Combine(folder.FullName, "data");
            for (int round = 0; round < rounds; round++)
            {
                await using (HoldfastProcess victim = await HoldfastProcess.StartAsync(data, durability))
                {
                    Losses.AssertNone(await writers.VerifyAsync(victim.Sessions, (history, key, found) => history.Allows(key, found)), round);
                    Task load = writers.RunAsync(victim.Sessions, CancellationToken.None);
                    await writers.WaitForAsync(random.Next(1, 1_000));
                    victim.Signal(HoldfastProcess.SigKill);
                    await victim.WaitForExitAsync();
                    await load;
                }
            }

            await using HoldfastProcess last = await HoldfastProcess.StartAsync(data, durability);
            Losses.AssertNone(await writers.VerifyAsync(last.Sessions, (history, key, found) => history.Allows(key, found)), rounds);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
