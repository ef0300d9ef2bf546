using Holdfast.Acceptance.Cluster;
using Holdfast.Testing.Incidents.Judging;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>
/// <see cref="Visitors"/> on real nodes. There is no oracle, so everything is counted, and the scene says what is excused. The history
/// of the keys lasts through all scenes.
/// </summary>
internal sealed class SessionLoad : ILoad, IAnswerJudge, IDisposable
{
    /// <summary>Requests a second.</summary>
    private const double Rate = 25;

    private Tally _tally = new();

    public SessionLoad(string name, string keyPrefix, IReadOnlyList<Uri> instances)
    {
        Name = name;
        Visitors = new Visitors(this, instances, Rate, TestRun.Seed) { KeyPrefix = keyPrefix };
    }

    public string Name { get; }

    public bool IsAtomic => Visitors.KeyPrefix == RealSite.AtomicPrefix;

    public Visitors Visitors { get; }

    public TimeSpan Now => RunClock.Now;

    public async Task<Tally> RunAsync(CancellationToken stop)
    {
        _tally = new();
        Visitors.Answers = new();
        await Visitors.ComeAsync(stop);
        foreach (var answer in Visitors.Answers)
        {
            _tally.Milliseconds.Enqueue(answer.Milliseconds);
        }

        while (Visitors.Violations.TryDequeue(out string? violation))
        {
            _tally.Wrong.Enqueue(violation);
        }

        return _tally;
    }

    /// <summary>The median of writes that follow each other, each to a new key, in milliseconds.</summary>
    public async Task<double> MeasureWriteAsync()
    {
        using HttpClient http = new();
        Tally writes = new();
        for (int i = 0; i < 200; i++)
        {
            Uri key = new(Visitors.Instances[0], $"{Visitors.KeyPrefix}write-{i}");
            using ByteArrayContent value = new(SampleValues.Value(i, 0));
            TimeSpan began = Now;
            using HttpResponseMessage answer = await http.PostAsync(key, value);
            answer.EnsureSuccessStatusCode();
            writes.Milliseconds.Enqueue((Now - began).TotalMilliseconds);
        }

        return writes.Percentile(0.5);
    }

    public Task<string?> WrongReadAsync(KeyHistory history, int key, int? version, TimeSpan began, TimeSpan ended)
    {
        lock (history)
        {
            string text = $"{ended}: key {key}, sent at {began}: {history.Judge(version, began, ended)}; {history}";
            (version >= history.Versions ? _tally.Wrong : _tally.Stale).Enqueue(text);
        }

        return Task.FromResult<string?>(null);
    }

    public Task<string?> NotServedAsync(string what, int key, bool isWrite, string said, TimeSpan began, TimeSpan ended)
    {
        _tally.Failed.Enqueue($"{ended}: a {what} of key {key}, sent at {began}, failed ({said.Trim()})");
        return Task.FromResult<string?>(null);
    }

    public void Dispose() => Visitors.Dispose();
}
