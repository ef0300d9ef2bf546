using System.Diagnostics.CodeAnalysis;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Trunks;

/// <summary>Collects the frames of all links of a trunk, and sends those of one round of the socket thread together. Thread-safe.</summary>
/// <param name="fail">Is called if the stream has failed, or if the other side does not read.</param>
[SuppressMessage("Design", "CA1001", Justification = "Each buffer gives its memory back when its frames have left.")]
internal sealed class TrunkOutput(Stream stream, Action fail)
{
    /// <summary>So many frames leave without waiting for the end of the round. The other side then works while this one still does.</summary>
    private const int FramesPerSend = 8;

    /// <summary>Data waits while so much is unsent. Other frames do not wait, so twice this size means that the other side floods us.</summary>
    private const int MaxUnsentBytes = 1024 * 1024;

    private readonly Lock _lock = new();
    private OutputBuffer _unsent = new();
    private OutputBuffer _leaving = new();
    private int _unsentBytes;
    private int _frames;
    private bool _isSending;
    private bool _hasFailed;

    /// <summary>Null unless somebody waits for the next send to end.</summary>
    private TaskCompletionSource? _sent;

    private Action Send => field ??= () => _ = SendAsync();

    /// <summary>Returns a task to wait for before more data is added, or null if there is room.</summary>
    public Task? WhenRoom() => Volatile.Read(ref _unsentBytes) < MaxUnsentBytes ? null : WhenSent();

    /// <summary>Returns a task that completes when some frames have left, or null if all have.</summary>
    public Task? WhenSent()
    {
        lock (_lock)
        {
            return _hasFailed || (_frames == 0 && !_isSending)
                ? null
                : (_sent ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>The caller must hold no lock, because this may send.</summary>
    public void Add(Frame frame, ReadOnlySpan<byte> data = default)
    {
        int frames;
        bool isFlooded;
        lock (_lock)
        {
            isFlooded = frame.Kind != FrameKind.Data && _unsentBytes > 2 * MaxUnsentBytes;
            if (!_hasFailed)
            {
                frame.Write(_unsent.GetSpan(Frame.Bytes + data.Length));
                _unsent.Advance(Frame.Bytes);
                _unsent.Add(data);
            }

            (frames, _unsentBytes) = (++_frames, _unsent.Bytes.Length);
        }

        if (isFlooded)
        {
            fail();
        }
        else if (frames == 1)
        {
            SocketRound.RunAtEnd(Send);
        }
        else if (frames == FramesPerSend)
        {
            Send();
        }
    }

    /// <summary>Sends until nothing is left. It does nothing if another call is doing that.</summary>
    private async Task SendAsync()
    {
        try
        {
            for (var isSender = false; TryTake(isSender); isSender = true)
            {
                await stream.WriteAsync(_leaving.Bytes);
                _leaving.Dispose();
            }
        }
        catch (Exception failure) when (ClientConnection.IsDisconnect(failure))
        {
            _hasFailed = true;
            TryTake(isSender: true);
            fail();
        }
    }

    private bool TryTake(bool isSender)
    {
        lock (_lock)
        {
            if (_isSending && !isSender)
            {
                return false;
            }

            if (isSender)
            {
                _sent?.SetResult();
                _sent = null;
            }

            _isSending = _frames > 0 && !_hasFailed;
            (_leaving, _unsent, _frames, _unsentBytes) = (_unsent, _leaving, 0, 0);
            return _isSending;
        }
    }
}
