namespace Holdfast.Engines.Postgres.Standbys;

/// <summary>Remembers which timeline one host has streamed, because PostgreSQL tells that only while the stream lasts. Thread-safe.</summary>
/// <remarks>
/// While a server is stopped, anything can happen to its data: a rewind, an older copy, or the return of <c>standby.signal</c> after a
/// promotion. So a server process counts only after it has caught up with an upstream. From then on, its WAL only grows.
/// </remarks>
internal sealed class StreamHistory
{
    private readonly Lock _lock = new();

    /// <summary>The first position at which the process was seen to stream. Its upstream's end is what the process must reach.</summary>
    private WalPosition? _first;
    private long _timeline;
    private bool _hasCaughtUp;

    /// <summary>Returns the position with its <see cref="WalPosition.FollowedTimeline"/>.</summary>
    public WalPosition Complete(WalPosition position)
    {
        lock (_lock)
        {
            if (position.Stream is var (timeline, upstreamEnd))
            {
                if (_first?.StartedAt != position.StartedAt || (!_hasCaughtUp && timeline != _timeline))
                {
                    (_first, _timeline, _hasCaughtUp) = (position, timeline, false);
                }

                // Two promotions can give two timelines one number. A standby on the wrong one streams, but replays nothing of the stream.
                bool replaysStream = position.Replayed == upstreamEnd || position.Replayed > _first.Replayed;
                _hasCaughtUp |= replaysStream && HasReachedFirstEnd(position);
                _timeline = Math.Max(_timeline, timeline);
            }

            bool isKnown = _hasCaughtUp && position.Received is not null && HasReachedFirstEnd(position);
            return position with { FollowedTimeline = isKnown ? _timeline : null };
        }
    }

    private bool HasReachedFirstEnd(WalPosition position) =>
        position.StartedAt == _first?.StartedAt && position.Replayed >= _first.Stream!.Value.UpstreamEnd;
}
