using Holdfast.Limiting;

namespace Holdfast.Proxy;

/// <summary>How a proxy has failed a client. The more specific ones come first.</summary>
public enum ClientFailure
{
    /// <summary>An instance that answers its probes has not accepted a link.</summary>
    LinkRefused,

    /// <summary>An instance has had no room for a write.</summary>
    NoRoom,

    /// <summary>The proxy has answered a command with its own error.</summary>
    NotServed,
}

/// <summary>What clients with a login have experienced lately. It needs no help from the instances, which may be older. Thread-safe.</summary>
public sealed class ClientFailures(TimeProvider time)
{
    private static readonly TimeSpan s_longWait = TimeSpan.FromSeconds(3);

    /// <summary>A tick can fall between two attempts of a command that still waits.</summary>
    private static readonly TimeSpan s_shortestBreak = TimeSpan.FromMilliseconds(500);

    private readonly long _started = time.GetTimestamp();
    private readonly Recurrence[] _series = new Recurrence[Enum.GetValues<ClientFailure>().Length];
    private TimeSpan _waited;
    private TimeSpan _break;
    private volatile bool _keepWaiting;

    /// <summary>Whether commands have been waiting for some seconds without a break.</summary>
    public bool KeepWaiting => _keepWaiting;

    public void Note(ClientFailure failure)
    {
        lock (_series)
        {
            _series[(int)failure] = _series[(int)failure].Add(time.GetElapsedTime(_started));
        }
    }

    /// <summary>Only one loop calls this.</summary>
    public void Tick(TimeSpan passed, bool isAnyWaiting)
    {
        _break = isAnyWaiting ? TimeSpan.Zero : _break + passed;
        _waited =
            isAnyWaiting ? _waited + passed
            : _break < s_shortestBreak ? _waited
            : TimeSpan.Zero;
        _keepWaiting = _waited >= s_longWait;
    }

    public List<ClientFailure> ReadRecurring()
    {
        lock (_series)
        {
            var now = time.GetElapsedTime(_started);
            return [.. Enum.GetValues<ClientFailure>().Where(failure => _series[(int)failure].IsActive(now))];
        }
    }
}
