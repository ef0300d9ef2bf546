using System.Net;

namespace Holdfast.Access;

/// <summary>Remembers the latest client of a password or a port. Thread-safe.</summary>
public sealed class LastUse(TimeProvider time)
{
    private volatile Use? _last;

    /// <param name="client">Null on a Unix socket.</param>
    /// <param name="description">Replaces the address, for a client behind a proxy.</param>
    public void Note(IPAddress? client, string? description = null) => _last = new(time.GetUtcNow(), client, description);

    public Usage ToUsage(string name, int connections) =>
        _last is { } last
            ? new(name, connections, last.At, last.Description ?? ClientName.Of(last.Client))
            : new(name, connections, null, null);

    private sealed record Use(DateTimeOffset At, IPAddress? Client, string? Description);
}
