using Holdfast.Storage.Systems;

namespace Holdfast.Protocols.Resp.Connections.Receiving;

/// <summary>
/// Decides whether a <see cref="ReceiveLoop"/> stays awake for the next command. If one client sends command after command, waking the
/// thread takes a fifth of each round trip. With several clients, polling would take the processor from other work.
/// </summary>
internal sealed class BusyPolling(int processors)
{
    /// <summary>More commands than a page sends, so that a quiet site never causes polling.</summary>
    private const int QuickCommands = 16;

    private static readonly TimeSpan s_maxPause = TimeSpan.FromMicroseconds(100);

    private long _client;
    private int _quickCommands;

    /// <param name="waited">The time since the last round.</param>
    public bool ShouldPoll(TimeSpan waited) => processors > 1 && _quickCommands == QuickCommands && waited < s_maxPause;

    /// <summary>Takes what has ended a wait.</summary>
    public void Note(ReadOnlySpan<SocketInput> inputs, TimeSpan waited)
    {
        var isQuick = inputs is [var only] && only.Id == _client && waited < s_maxPause;
        _quickCommands = isQuick ? Math.Min(_quickCommands + 1, QuickCommands) : 0;
        _client = inputs.IsEmpty ? _client : inputs[0].Id;
    }
}
