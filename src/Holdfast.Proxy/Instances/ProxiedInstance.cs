using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Proxying;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Instances;

/// <summary>One address behind the proxy, and what the probes have found there. Thread-safe.</summary>
public sealed class ProxiedInstance
{
    private readonly TimeProvider _time;
    private volatile Answer? _answer;
    private volatile InstanceState _state = InstanceState.Down;
    private volatile bool _hasSaidGoodbye;

    public ProxiedInstance(InstanceAddress address, INetwork network, BufferBudget budget, TimeProvider time) =>
        (Address, Links, _time) = (address, new(this, network, budget, time), time);

    public InstanceAddress Address { get; }

    public InstanceLinks Links { get; }

    /// <summary>For the <see cref="Placement"/>. .NET seeds the hashes of strings anew in each process.</summary>
    public int Lot => field == 0 ? field = StringComparer.Ordinal.GetHashCode(Address.ToString()) : field;

    /// <summary>The lock of the <see cref="InstancePool"/> guards it.</summary>
    public InstanceHealth Health { get; } = new();

    public InstanceState State => _state;

    /// <summary>The answer that the state follows from; null before the first.</summary>
    public InstanceReport? Report => _answer?.Report;

    /// <summary>Whether it can stop the writes of a lost link.</summary>
    public bool CanFence => Report is { HasFences: true };

    /// <summary>False also while it serves only reads, from standbys.</summary>
    public bool CanWrite => State.CanServe() && Report is { LacksPrimary: false };

    public bool CanFenceNow => CanFence && CanWrite;

    /// <inheritdoc cref="InstanceReport.HasReceipts"/>
    public bool HasReceipts => Report is { HasReceipts: true };

    /// <inheritdoc cref="InstanceHealth.ReadLatency"/>
    public TimeSpan ReadLatency => _answer?.ReadLatency ?? TimeSpan.Zero;

    /// <summary>About the timestamp that a write would get there now; null for a storage without timestamps.</summary>
    public long? Timestamp =>
        _answer is { Report.Timestamp: { } then } answer ? then + (long)_time.GetElapsedTime(answer.At).TotalMicroseconds : null;

    /// <summary>Takes over what the pool has concluded. The state comes first, so that no client takes a new process for admitted.</summary>
    public void Publish(InstanceState state)
    {
        (_state, _hasSaidGoodbye) = (state, Health.HasSaidGoodbye);
        if (Health.Report is { } report && !ReferenceEquals(report, Report))
        {
            _answer = new(report, _time.GetTimestamp(), Health.ReadLatency, Health.RoundTrip);
        }
    }

    /// <summary>Whether a link leads to the process that was last probed.</summary>
    public bool IsCurrent(Link link) => link.Process == Report?.Process;

    /// <summary>Estimates <see cref="InstanceReport.Uptime"/> of the process behind a link. Null if the last probe has met another process.</summary>
    public (TimeSpan Uptime, TimeSpan RoundTrip)? ClockOf(Link link) =>
        _answer is { } answer && answer.Report.Process == link.Process
            ? (answer.Report.Uptime + _time.GetElapsedTime(answer.At), answer.RoundTrip)
            : null;

    /// <summary>The state of the process behind a link. Another server may have taken its address.</summary>
    public InstanceState StateOf(Link link) =>
        !IsCurrent(link) ? InstanceState.Down
        : _hasSaidGoodbye ? InstanceState.Stopped
        : State;

    private sealed record Answer(InstanceReport Report, long At, TimeSpan ReadLatency, TimeSpan RoundTrip);
}
