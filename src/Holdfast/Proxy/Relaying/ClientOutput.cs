using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Redis;
using Holdfast.Redis.Protocol;

namespace Holdfast.Proxy.Relaying;

/// <summary>The replies on their way to one client. Small ones leave together.</summary>
internal sealed class ClientOutput(Stream stream, ConnectionGuard guard) : IDisposable
{
    private readonly OutputBuffer _output = new();
    private Task _pushing = Task.CompletedTask;

    public bool IsLarge => _output.Bytes.Length > BufferBudget.ExemptBytes;

    /// <summary>Adds a reply as the instance has sent it.</summary>
    public void Add(ReadOnlySpan<byte> reply)
    {
        reply.CopyTo(_output.GetSpan(reply.Length));
        _output.Advance(reply.Length);
    }

    public void Add(in Reply reply, bool isResp3) => new RespWriter(_output, isResp3).Write(reply);

    /// <summary>Keeps the client from giving up. Another thread calls this, and only while no send is under way.</summary>
    public void Push() => _pushing = _pushing.IsCompleted ? WaitingPush.SendAsync(stream) : _pushing;

    /// <exception cref="IOException">The client is gone.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask SendAsync()
    {
        if (_output.Bytes.IsEmpty)
        {
            return;
        }

        using (_pushing.IsCompleted ? null : guard.AbortIfSlow())
        {
            await _pushing;
        }

        var sending = stream.WriteAsync(_output.Bytes);
        using var timer = sending.IsCompleted ? null : guard.AbortIfSlow();
        await sending;
        _output.Dispose();
    }

    public void Dispose() => _output.Dispose();
}
