using System.Runtime.InteropServices;
using Holdfast.Load.Protocol;

namespace Holdfast.Load.Engine;

/// <summary>One connection and the one request that is under way on it.</summary>
internal sealed unsafe class Connection
{
    private const int HeadRoom = 16 * 1024;

    private readonly int _epoll;
    private readonly int _index;
    private readonly int _port;
    private readonly int _source;
    private readonly IScript _script;
    private readonly byte[] _response;
    private readonly byte* _responseStart;
    private int _socket = -1;
    private int _sent;
    private int _received;
    private int _number;
    private int _step;

    public Connection(int epoll, int index, LoadPlan plan, IScript script)
    {
        _epoll = epoll;
        _index = index;
        _port = plan.Port;

        // In its protected mode, Redis serves only 127.0.0.1.
        _source = plan.Dialect == Dialect.Redis ? 1 : 2 + (index % 200);
        _script = script;

        // Pinned for as long as this object lives.
        _response = GC.AllocateUninitializedArray<byte>(HeadRoom + plan.Sessions.ValueBytes, pinned: true);
        _responseStart = (byte*)Marshal.UnsafeAddrOfPinnedArrayElement(_response, 0);
    }

    public bool IsBusy { get; private set; }

    /// <summary>When the request under way was due.</summary>
    public long DueAt { get; private set; }

    /// <summary>Requests answered since the connection was opened.</summary>
    public int Answered { get; private set; }

    public bool IsOpen => _socket >= 0;

    public void Open()
    {
        _socket = Kernel.Connect(_port, _source);
        Kernel.Watch(_epoll, _socket, _index);
        Answered = 0;
    }

    public void Close()
    {
        Kernel.Close(_socket);
        _socket = -1;
        IsBusy = false;
    }

    /// <summary>Sends a request for a session.</summary>
    /// <returns>What went wrong; null when nothing did.</returns>
    public string? Begin(int number, long dueAt)
    {
        _number = number;
        DueAt = dueAt;
        IsBusy = true;
        return BeginStep(0);
    }

    /// <summary>Sends what is left of the request.</summary>
    /// <returns>What went wrong; null when nothing did.</returns>
    public string? SendRest()
    {
        var request = _script.Request;
        while (_sent < request.Length)
        {
            int count;
            fixed (byte* start = request)
            {
                count = Kernel.Send(_socket, start + _sent, request.Length - _sent);
            }

            if (count < 0)
            {
                return Kernel.LastError == Kernel.WouldBlock ? null : "the connection ended while sending";
            }

            _sent += count;
        }

        return null;
    }

    /// <summary>Takes what has come.</summary>
    /// <param name="error">What is wrong with it; null when nothing is.</param>
    /// <returns>True when the answer is complete, and right unless <paramref name="error"/> says otherwise.</returns>
    public bool TryReceive(out string? error)
    {
        error = null;
        while (true)
        {
            var room = _response.Length - _received;
            var count = Kernel.Receive(_socket, _responseStart + _received, room);
            if (count <= 0)
            {
                error = count < 0 && Kernel.LastError == Kernel.WouldBlock ? null
                    : IsBusy ? "the connection ended before the answer" : "the connection ended";
                return false;
            }

            _received += count;
            if (_script.TryCheck(_response.AsSpan(0, _received), out error))
            {
                if (error is null && _step + 1 < _script.Steps)
                {
                    error = BeginStep(_step + 1);
                    return false;
                }

                IsBusy = false;
                Answered++;
                return true;
            }

            if (count < room)
            {
                return false; // The kernel had no more; the next bytes raise a new event.
            }
        }
    }

    private string? BeginStep(int step)
    {
        _step = step;
        _sent = 0;
        _received = 0;
        _script.Prepare(_number, step);
        return SendRest();
    }
}
