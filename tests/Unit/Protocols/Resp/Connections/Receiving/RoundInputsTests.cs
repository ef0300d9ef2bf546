using System.Collections.Concurrent;
using Holdfast.Protocols.Resp.Connections.Receiving;
using Holdfast.Storage;
using Holdfast.Storage.Systems;
using Xunit;

namespace Holdfast.Tests.Resp.Connections.Receiving;

public sealed class RoundInputsTests
{
    private readonly ConcurrentQueue<(long Id, bool IsOnPool)> _served = new();

    [Theory]
    [InlineData(2, 100, 4)]
    [InlineData(2, 7, 1)]
    [InlineData(1, 100, 1)]
    public async Task Few_reads_of_files_or_few_inputs_or_one_processor_need_no_helper(
        int processors,
        int count,
        int readsFileEvery
    )
    {
        var hadHelper = false;
        RoundInputs? round = null;
        round = RoundOf(readsFileEvery, processors, then: _ => hadHelper |= round!.HasHelper);

        await ServeAsync(round, count);

        Assert.False(hadHelper);
        Assert.Equal(Ids(count).Select(id => (id, false)), _served);
    }

    [Fact]
    public async Task A_pool_thread_serves_the_reads_of_files_behind_one_that_hangs_in_every_round()
    {
        const int Count = 20;
        var round = RoundOf(readsFileEvery: 1, processors: 2, then: _ => HangIf(IsThirdOfSocketThread(), until: Count));

        for (var rounds = 0; rounds < 3; rounds++)
        {
            _served.Clear();
            await ServeAsync(round, Count);

            await Eventually.TrueAsync(() => _served.Count == Count && !round.HasHelper, "the end of the helper");
            Assert.Equal(Ids(Count), _served.Select(input => input.Id).Order());
            Assert.InRange(_served.Count(input => !input.IsOnPool), 2, 3);
        }
    }

    [Fact]
    public async Task The_socket_thread_does_not_wait_for_a_helper_that_hangs()
    {
        const int Count = 20;
        var round = RoundOf(readsFileEvery: 1, processors: 2, then: isOnPool =>
        {
            HangIf(IsThirdOfSocketThread(), until: 4); // so the helper gets an input
            HangIf(isOnPool, until: 2 * Count);
        });

        await ServeAsync(round, Count);
        await ServeAsync(round, Count);

        await Eventually.TrueAsync(() => !round.HasHelper, "the end of the helper");
        Assert.Equal(2 * Count, _served.Count);
        Assert.Single(_served, input => input.IsOnPool);
    }

    private static IEnumerable<long> Ids(int count) => Enumerable.Range(0, count).Select(id => (long)id);

    private static Task ServeAsync(RoundInputs round, int count) =>
        Task
            .Factory.StartNew(
                () => round.Serve([.. Ids(count).Select(id => new SocketInput(id, HasBoundary: false))]),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            )
            .WithinLimitAsync();

    private bool IsThirdOfSocketThread() =>
        !Thread.CurrentThread.IsThreadPoolThread && _served.Count(input => !input.IsOnPool) == 3;

    /// <summary>It asserts nothing, because an exception on a pool thread would end the process. The counts of the test show a timeout.</summary>
    /// <param name="until">The number of inputs that must have begun.</param>
    private void HangIf(bool hangs, int until) => SpinWait.SpinUntil(() => !hangs || _served.Count >= until, Eventually.Limit);

    private RoundInputs RoundOf(int readsFileEvery, int processors, Action<bool> then) =>
        new(
            input =>
            {
                var isOnPool = Thread.CurrentThread.IsThreadPoolThread;
                _served.Enqueue((input.Id, isOnPool));
                if (input.Id % readsFileEvery == 0)
                {
                    FileReads.Note();
                }

                then(isOnPool);
            },
            processors
        );
}
