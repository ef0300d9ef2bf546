using System.Buffers;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Holdfast.Limiting;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>
/// The one loop that reads from Redis clients. It keeps reading while a command waits or a send is blocked. So each command has
/// its true time of arrival, and a client can send a long pipeline before it reads.
/// </summary>
/// <remarks>
/// If the backlog is full and a send stays blocked, the receiver discards the backlog and all further input. The client can then
/// finish its send, and reads the replies so far and one error. Redis buffers the replies instead, but a short command can have a
/// reply of megabytes.
/// </remarks>
internal sealed class Receiver(ClientConnection connection, Backlog backlog, TimeProvider time)
{
    public const int MaxChunkBytes = 32 * 1024;

    private const int MinChunkBytes = 4 * 1024;

    /// <summary>More receives than a socket's buffer needs. After a stop, they take what has arrived.</summary>
    private const int ReceivesAfterStop = 256;

    /// <summary>A backlog that has not shrunk for this time may grow as far as the budget allows.</summary>
    private static readonly TimeSpan s_stall = TimeSpan.FromSeconds(1);

    /// <summary>If the backlog is full and a send is blocked for this time, the client and the server wait for each other.</summary>
    private static readonly TimeSpan s_deadlock = TimeSpan.FromSeconds(3);

    private readonly ArrivalClock _clock = new(connection.Wire.Socket, time, connection.Wire.Pauses)
    {
        SeesEachReceive = connection.Wire.Stream is NetworkStream,
        HasWaitedForStart = connection.Wire.HasWaitedForStart,
    };

    /// <summary>The bytes since the client last paused.</summary>
    private int _burst;
    private int _chunkBytes = MinChunkBytes;

    /// <summary>Whether bytes have arrived too late for the backlog.</summary>
    public bool HasDiscarded { get; private set; }

    public long ReceivedBytes { get; private set; }

    /// <summary>An unexpected exception that has ended the input.</summary>
    public ExceptionDispatchInfo? Bug { get; private set; }

    /// <summary>Runs until the input ends. Usually the commands of a chunk run within this loop, up to their first wait.</summary>
    public async Task RunAsync()
    {
        var stream = connection.Wire.Stream;
        try
        {
            for (var left = ReceivesAfterStop; left > 0 && connection.State != ConnectionState.Closed; )
            {
                // A read of no bytes waits for input, so an idle client needs no buffer.
                _ = await stream.ReadAsync(Memory<byte>.Empty);
                if (!HasRoom())
                {
                    await WaitForRoomAsync();
                }

                var array = ArrayPool<byte>.Shared.Rent(_chunkBytes);
                var count = connection.State == ConnectionState.Closed ? 0 : await stream.ReadAsync(array);
                if (count == 0)
                {
                    ArrayPool<byte>.Shared.Return(array);
                    return;
                }

                Add(new(array, count, _clock.Read(hasFilledBuffer: count == array.Length)));
                left -= connection.State == ConnectionState.Stopping ? 1 : 0;
                if ((backlog.Bytes > 0 || HasDiscarded) && ThreadTurn.IsOver())
                {
                    await Task.Yield();
                }
            }
        }
        catch (Exception failure)
        {
            Bug = ClientConnection.IsDisconnect(failure) ? null : ExceptionDispatchInfo.Capture(failure);
        }
        finally
        {
            backlog.Complete(discard: false, inline: true); // the backlog still runs, because it can have a logout
        }
    }

    private void Add(Chunk chunk)
    {
        ReceivedBytes += chunk.Count;

        // The next array fits this burst, so that the next pipeline arrives in one piece and its writes share an fsync.
        _chunkBytes = Math.Clamp(_burst + chunk.Count + 1, MinChunkBytes, MaxChunkBytes);
        _burst = chunk.Count == chunk.Array.Length ? _chunkBytes : 0;
        if (backlog.TryAdd(chunk))
        {
            backlog.Wake(inline: true);
        }
        else
        {
            ArrayPool<byte>.Shared.Return(chunk.Array);
            HasDiscarded = true;
        }
    }

    /// <summary>A client that only sends faster than its commands run gets a short backlog. TCP then slows it down.</summary>
    private bool HasRoom() =>
        backlog.Bytes <= BufferBudget.ExemptBytes
        || (
            connection.Handler is { IsLoggedIn: true, Budget: var budget }
            && (backlog.IsStalled || backlog.Bytes <= Math.Min(budget.MaxBytes / 128, 1024 * 1024))
            && backlog.TryReserve(budget)
        );

    private async Task WaitForRoomAsync()
    {
        var began = time.GetTimestamp();
        do
        {
            if (backlog.IsStalled && connection.BlockedFor >= s_deadlock && connection.Handler is { IsLoggedIn: true })
            {
                connection.Overflow();
            }

            using var timer = time.CreateTimer(_ => backlog.NoteStall(), null, s_stall, Timeout.InfiniteTimeSpan);
            await backlog.WaitForChangeAsync();
        } while (!HasRoom());

        _clock.NoteUnread(began, time.GetTimestamp());
    }
}
