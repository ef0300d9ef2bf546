using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Threading;

namespace Holdfast.Transactions.Requests;

/// <summary>What commands hold while they wait for the storage: a deadline, memory in the budget, and at times a permit to retry.</summary>
public sealed class OutageWait : IDisposable
{
    /// <summary>A call, its part of the transaction and the frames that wait.</summary>
    private const int StateBytes = 4 * 1024;

    /// <summary>The budget has counted a larger command when it was received. Up to this size, <c>limits.max_connections</c> is the bound.</summary>
    private const int MaxBytesPerCommand = BufferBudget.ExemptBytes + StateBytes;

    /// <summary>A failed retry keeps its permit for this time, which bounds the rate of retries during an outage.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly WaitingClient _client;
    private readonly int _commands;
    private readonly long _reserved;
    private readonly CancellationTokenSource _deadline;
    private readonly CancellationTokenRegistration _stopped;
    private readonly SemaphoreSlim _retries;
    private bool _hasPermit;

    private OutageWait(WaitingClient client, int commands, long reserved, TimeSpan timeLeft, bool onlyReads)
    {
        _retries = onlyReads ? client.Waits.ReadRetries : client.Waits.Retries;
        (_client, _commands, _reserved) = (client, commands, reserved);
        _deadline = new(timeLeft, client.Waits.Time);
        Token = _deadline.Token;
        _stopped = client.Stopped.Register(_deadline.Cancel);
        client.Waits.Begin(_commands);
    }

    /// <summary>Cancelled at the deadline, or when the client is stopped.</summary>
    public CancellationToken Token { get; }

    /// <summary>Whether the storage has served the commands in the end.</summary>
    public bool IsServed { get; set; }

    /// <summary>Counts the commands as failed requests, so that alerts do not wait with them. Returns null if the budget has no room.</summary>
    /// <param name="onlyReads">Reads have permits of their own, because a standby may serve them while writes fail.</param>
    public static OutageWait? TryBegin(Request request, Operation operation, bool onlyReads)
    {
        var client = request.Client;
        var (commands, reserved, age) = (request.CommandCount, 0L, request.Age);
        var bytes = Math.Min(request.Bytes + ((long)commands * StateBytes), (long)commands * MaxBytesPerCommand);
        if (!client.Limits.Buffers.TryCover(ref reserved, bytes, MaxBytesPerCommand))
        {
            return null;
        }

        for (var command = 0; command < commands; command++)
        {
            client.Requests?.Count(operation, Outcome.Unavailable, age);
        }

        return new(client, commands, reserved, age < client.Timeout ? client.Timeout - age : TimeSpan.Zero, onlyReads);
    }

    /// <summary>Completes when the commands may try again, or when <see cref="Token"/> is cancelled.</summary>
    public async Task PauseAsync()
    {
        if (_hasPermit)
        {
            await Task.Delay(s_pause, _client.Waits.Time, Token).ConfigureAwait(Continuations.Quietly);
            ReleasePermit();
        }

        var permit = _retries.WaitAsync(Token);
        await permit.ConfigureAwait(Continuations.Quietly);
        _hasPermit = permit.IsCompletedSuccessfully;
    }

    /// <summary>Call this before a wait for a lock, whose holder may need the permit.</summary>
    public void ReleasePermit()
    {
        if (Interlocked.Exchange(ref _hasPermit, false))
        {
            _retries.Release();
        }
    }

    public void Dispose()
    {
        ReleasePermit();
        _stopped.Dispose();
        _deadline.Dispose();
        _client.Waits.End(IsServed, _commands);
        _client.Limits.Buffers.Release(_reserved);
    }
}
