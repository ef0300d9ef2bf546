using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Standbys;

namespace Holdfast.Engines.Postgres.Tests;

/// <summary>Three servers with strict synchronous replication, and a manager that promotes only a host with all acknowledged writes.</summary>
/// <remarks>A WAL is a list of numbers. Each write takes two places, so a WAL can end inside a record.</remarks>
internal sealed class ModelCluster(Random random)
{
    private readonly Host[] _hosts = [new() { IsPrimary = true }, new(), new()];

    /// <summary>Where each timeline begins.</summary>
    private readonly List<int> _starts = [0];
    private int _primary;
    private int _writes;

    /// <summary>The last acknowledged write; 0 for none.</summary>
    public int Acknowledged { get; private set; }

    public HostAnswer PrimaryAnswer => new(_hosts[_primary].Timeline, default, new()) { Cluster = 0 };

    public WalPosition PositionOf(int number)
    {
        var host = _hosts[number];
        return host.History.Complete(
            new(host.Timeline, host.Received, host.Replayed)
            {
                IsPrimary = host.IsPrimary,
                HasStandby = host.IsPrimary, // an old primary may not have noticed that its standbys have left
                Stream = host.UpstreamEnd is { } end ? (host.Timeline, end) : null,
                StartedAt = DateTimeOffset.FromUnixTimeSeconds((host.Starts * 3) + number),
            }
        );
    }

    /// <summary>A primary shows all that it has.</summary>
    public bool HasReplayed(int host, WalPosition earlier) =>
        PositionOf(host) is var now && now.StartedAt == earlier.StartedAt && (now.IsPrimary || now.Replayed >= earlier.End);

    public bool Shows(int host, int write) => write == 0 || _hosts[host].Visible.Contains(write);

    public void Step()
    {
        var number = random.Next(_hosts.Length);
        var (host, primary) = (_hosts[number], _hosts[_primary]);
        switch (random.Next(100), host.IsPrimary)
        {
            case (< 30, true): // an old primary writes too
                host.Wal.AddRange([0, ++_writes]);
                break;
            case (< 40, false) when host.Received is not null:
                Stream(host, primary);
                break;
            case (< 85, false):
                host.Replayed = Math.Min(host.Replayed + (2 * random.Next(1, 5)), host.Wal.Count / 2 * 2);
                host.Received ??= host.Replayed >= host.Wal.Count - 1 ? random.Next(host.Replayed) : null;
                break;
            case (>= 85 and < 88, _) when host != primary:
                Restart(host);
                break;
            case (>= 88 and < 92, _) when host.Timeline < primary.Timeline: // pg_rewind
                (host.Wal, host.Timeline) = ([.. primary.Wal], primary.Timeline);
                Restart(host);
                break;
            case (>= 97, false) when host.Timeline == primary.Timeline && host.Wal.Contains(Acknowledged):
                (host.Wal, host.Timeline, host.IsPrimary, _primary) = (
                    host.Wal[..(host.Wal.Count / 2 * 2)],
                    primary.Timeline + 1,
                    true,
                    number
                );
                _starts.Add(host.Wal.Count);
                (host.Replayed, host.UpstreamEnd) = (host.Wal.Count, null);
                break;
        }
    }

    private void Restart(Host host) =>
        (host.IsPrimary, host.UpstreamEnd, host.Received, host.Replayed, host.Starts) = (
            false,
            null,
            null,
            Math.Max(Math.Min(host.Replayed, host.Wal.Count) - (2 * random.Next(4)), 0),
            host.Starts + 1
        );

    private void Stream(Host host, Host primary)
    {
        if (primary.Wal.Take(host.Wal.Count).SequenceEqual(host.Wal))
        {
            host.Wal = [.. primary.Wal.Take(host.Wal.Count + random.Next(1, 8))];
            (host.Received, host.Timeline) = (
                host.Wal.Count,
                Math.Max(host.Timeline, _starts.FindLastIndex(start => start < host.Wal.Count) + 1)
            );
            host.UpstreamEnd = host.Wal.Count / 2 * 2;
            Acknowledged = random.Next(2) == 0 ? host.Wal.Append(Acknowledged).Max() : Acknowledged;
        }
    }

    private sealed class Host
    {
        public List<int> Wal { get; set; } = [];
        public long Timeline { get; set; } = 1;
        public int? Received { get; set; } = 0;
        public int Replayed { get; set; }
        public bool IsPrimary { get; set; }
        public int Starts { get; set; }
        public int? UpstreamEnd { get; set; }
        public StreamHistory History { get; } = new();
        public IEnumerable<int> Visible => IsPrimary ? Wal : Wal.Take(Replayed);
    }
}
