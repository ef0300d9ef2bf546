using System.Buffers;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Protocol;
using Holdfast.Telemetry;

namespace Holdfast.Redis;

/// <summary>The commands of one connection that have started, in the order of their replies.</summary>
/// <remarks>
/// Commands for different keys do not wait for each other, so that their writes share an fsync. A command that has not exactly one key runs
/// alone.
/// </remarks>
/// <param name="abort">Ends the connection without sending what was written.</param>
internal sealed class Pipeline(CommandRunner runner, Client client, IBufferWriter<byte> output, Action abort)
{
    private const int MaxStarted = 16;

    private readonly List<(Call Call, ValueTask<(Reply Reply, long Reserved)> Running)> _started = [];

    public bool IsIdle => _started.Count == 0;

    /// <summary>What the replies in the output have reserved in the budget.</summary>
    public long Reserved { get; private set; }

    /// <summary>Whether the commands that have started must finish before this one.</summary>
    public bool MustWait(Call call)
    {
        if (IsIdle)
        {
            return false;
        }

        if (_started.Count == MaxStarted || call.KeyCount != 1 || _started[^1].Call.KeyCount != 1)
        {
            return true;
        }

        var key = call.KeyBytesAt(0).Span;
        foreach (var (other, _) in _started)
        {
            if (key.SequenceEqual(other.KeyBytesAt(0).Span))
            {
                return true;
            }
        }

        return false;
    }

    public void Start(Call call)
    {
        var running = runner.RunAsync(call);
        if (IsIdle && running.IsCompletedSuccessfully)
        {
            Answer(call, running.Result);
        }
        else
        {
            _started.Add((call, running));
        }
    }

    /// <summary>Waits for all commands, and writes their replies.</summary>
    public async ValueTask FinishAsync()
    {
        foreach (var (call, running) in _started)
        {
            Answer(call, await running);
        }

        _started.Clear();
    }

    /// <summary>Writes a reply that belongs to no call. The pipeline must be idle.</summary>
    public void Write(in Reply reply) => new RespWriter(output, client.IsResp3).Write(reply);

    /// <summary>The replies have left, or never will.</summary>
    public void ReleaseReplies()
    {
        runner.Sessions.Limits.Buffers.Release(Reserved);
        Reserved = 0;
    }

    private void Answer(Call call, in (Reply Reply, long Reserved) result)
    {
        Reserved += result.Reserved;
        try
        {
            Write(result.Reply);
        }
        catch (Exception fault)
        {
            runner.Sessions.Failures.Faulted(StoreOperation.Read, fault, null);
            abort(); // or the client takes a part of the value for the whole
        }
        finally
        {
            call.Dispose();
        }
    }
}
