using Xunit;

namespace Holdfast.Engines.Embedded.Tests;

public sealed class MemoryOddsTests
{
    private readonly MemoryOdds _odds = new();

    [Fact]
    public void While_reads_need_the_disk_few_ask_the_memory_and_afterwards_all_do_again()
    {
        Assert.InRange(CountTries(wasInMemory: false), 1, 100);
        Assert.InRange(CountTries(wasInMemory: true), 980, 1000);
    }

    private int CountTries(bool wasInMemory)
    {
        var tries = 0;
        for (var read = 0; read < 1000; read++)
        {
            if (_odds.IsWorthTrying())
            {
                _odds.Note(wasInMemory);
                tries++;
            }
        }

        return tries;
    }
}
