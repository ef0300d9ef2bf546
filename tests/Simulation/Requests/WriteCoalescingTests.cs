using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>Under load, requests to one coordinator share a send.</summary>
public sealed class WriteCoalescingTests : IDisposable
{
    private const int Burst = 60;

    private readonly RequestSite _site = new(set: options => options with { SpeculativeDelayMin = null });
    private readonly TimeSpan _began;

    public WriteCoalescingTests() => _began = _site.Now;

    private int Sent => _site.Transport.Since(_began).Count;

    public void Dispose() => _site.Dispose();

    [Fact]
    public void Requests_of_a_burst_wait_for_at_most_one_tick_if_no_response_comes()
    {
        _site.Lab.Fault("pause", "eqiad");
        for (int key = 0; key < Burst; key++)
        {
            _ = _site.Ask(key);
        }

        Assert.InRange(Sent, 1, Burst / 4);
        _site.Run(0.005);
        Assert.Equal(Burst, Sent);
    }

    [Fact]
    public void Responses_send_the_requests_that_wait()
    {
        Task[] reads = [.. Enumerable.Range(0, Burst).Select(_site.Ask)];
        int atOnce = Sent;

        Assert.True(_site.Lab.Scheduler.RunUntil(() => reads.Count(read => read.IsCompleted) >= atOnce, TimeSpan.FromSeconds(1)));

        Assert.Equal(Burst, Sent);
        Assert.True(_site.Transport.Since(_began).Select(asked => asked.At).Distinct().Count() > 2, "one tick sent all requests that waited");
    }

    [Fact]
    public void Requests_that_come_one_by_one_never_wait_for_earlier_responses()
    {
        _site.Lab.Fault("pause", "eqiad");
        for (int key = 0; key < Burst; key++)
        {
            _ = _site.Ask(key);
            Assert.Equal(key + 1, Sent);
            _site.Run(0.003);
        }
    }
}
