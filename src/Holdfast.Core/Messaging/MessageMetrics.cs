using System.Diagnostics.Metrics;
using Holdfast.Telemetry;

namespace Holdfast.Messaging;

/// <summary>The metrics of publish and subscribe. No label has a channel, because it can contain a session id.</summary>
internal sealed class MessageMetrics
{
    private readonly Counter<long> _sent;
    private readonly Counter<long> _lost;
    private readonly Counter<long> _drops;

    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public MessageMetrics(IMeterFactory meters, Func<int> subscribers)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        meter.CreateObservableGauge("holdfast_redis_subscribers", subscribers, null, "Connections that have a subscription.");
        _sent = meter.CreateCounter<long>(
            "holdfast_redis_messages_total",
            null,
            "Pub/sub messages and key events that this instance has accepted for delivery."
        );
        _lost = meter.CreateCounter<long>(
            "holdfast_redis_lost_messages_total",
            null,
            "Pub/sub messages and key events that may be lost, because the storage did not confirm them."
        );
        _drops = meter.CreateCounter<long>(
            "holdfast_redis_dropped_subscribers_total",
            null,
            "Pub/sub clients that Holdfast has disconnected, by reason: too_slow, gap (messages were lost), or "
                + "not_logged_in (token revoked)."
        );

        // Alerts need series that exist.
        CountSent(0);
        CountLost(0);
        Array.ForEach(Enum.GetValues<DropReason>(), reason => CountDrop(reason, 0));
    }

    public void CountSent(int messages) => _sent.Add(messages);

    public void CountLost(int messages) => _lost.Add(messages);

    public void CountDrop(DropReason reason, int count = 1)
    {
        var name = reason switch
        {
            DropReason.TooSlow => "too_slow",
            DropReason.Gap => "gap",
            DropReason.NotLoggedIn => "not_logged_in",
        };
        _drops.Add(count, new KeyValuePair<string, object?>("reason", name));
    }
}
