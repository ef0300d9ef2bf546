using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Threading;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>Answers the commands of one client, for an instance, a proxy or the Sentinel port. The <see cref="CommandLoop"/> calls it.</summary>
public interface ICommandHandler
{
    BufferBudget Budget { get; }

    Refusals Refusals { get; }

    /// <summary>A command with a longer argument is skipped.</summary>
    long MaxArgumentBytes { get; }

    /// <summary>Only a client that has logged in can use the budget. Any thread may ask.</summary>
    bool IsLoggedIn { get; }

    /// <summary>A client with a provisional login believes that it has logged in, so its first command may be large.</summary>
    bool MaySendLargeCommands => IsLoggedIn;

    /// <summary>Whether all added commands are answered.</summary>
    bool IsIdle => true;

    bool IsSubscribed => false;

    /// <summary>Whether the unsent replies count in the budget, and so must not wait for further replies.</summary>
    bool HoldsBudget => false;

    /// <summary>Whether the client sends its unanswered commands elsewhere when this server stops. Any thread may ask.</summary>
    bool FailsOver => false;

    /// <summary>Precedes the commands of each round. It may close the connection.</summary>
    ValueTask BeginRoundAsync() => default;

    /// <summary>Takes a command. Its memory is valid until the handler is idle.</summary>
    /// <returns>False if the earlier commands must run first. The loop then offers this one again.</returns>
    /// <param name="bytes">The command as the client has sent it.</param>
    /// <param name="arrival">That of its last byte, from the <see cref="ArrivalClock"/>.</param>
    bool TryAdd(Arguments arguments, ReadOnlyMemory<byte> bytes, ArrivalTime arrival);

    /// <summary>Runs some of the added commands, and writes their replies to the connection's output.</summary>
    ValueTask RunNextAsync() => default;

    /// <summary>Answers input that is no command. The handler is idle.</summary>
    void Refuse(CommandException error);

    /// <summary>Answers a command that was too large for its limit or for the budget. The handler is idle.</summary>
    void RefuseSkipped(RespResult reason);

    /// <summary>Sends a subscriber its messages, until the task completes or the connection is closing.</summary>
    Task ListenAsync(Task input) => input;

    /// <summary>So many bytes of the next command have arrived. The handler is idle.</summary>
    void NoteIncomplete(int bytes) { }

    /// <summary>All output has been sent.</summary>
    void NoteSent() { }
}
