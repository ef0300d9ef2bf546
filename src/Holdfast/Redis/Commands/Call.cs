using System.Buffers;
using Holdfast.Operations;
using Holdfast.Redis.Clients;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>One command of a client, from its arguments to its reply. A failure of the storage ends it with an error.</summary>
/// <param name="command">Null if the table has no such command.</param>
internal sealed class Call(Command? command, Arguments arguments, Client client, SessionService sessions) : IDisposable
{
    private SessionValue? _read;

    public Command? Command => command;

    public Arguments Arguments => arguments;

    public Client Client => client;

    public SessionService Sessions => sessions;

    /// <summary>The first key.</summary>
    public SessionKey Key => KeyAt(0);

    public int KeyCount { get; } = command?.Takes(arguments.Count) is true ? command.Keys.CountIn(arguments.Count) : 0;

    /// <summary>How the storage answered last; null if it was not asked.</summary>
    public Outcome? StoreOutcome { get; private set; }

    public ReadOnlyMemory<byte> KeyBytesAt(int key) => arguments[command!.Keys.IndexOf(key)];

    public SessionKey KeyAt(int key) => new(KeyBytesAt(key));

    /// <summary>Returns null for a missing key. The value stays valid until the next read, or until the reply is written.</summary>
    public async ValueTask<SessionValue?> ReadAsync(SessionKey key)
    {
        // Not cancelled when the connection closes: a client that has closed only its sending side still waits for its replies.
        var (outcome, value) = await sessions.ReadAsync(key, CancellationToken.None);
        _read?.Dispose();
        _read = value;
        return Succeeded(outcome) ? value : null;
    }

    /// <summary>Returns false if the condition does not hold.</summary>
    public async ValueTask<bool> WriteAsync(
        SessionKey key,
        ReadOnlyMemory<byte> value,
        SessionTtl life,
        Precondition condition
    ) => Succeeded(await sessions.WriteAsync(key, new ReadOnlySequence<byte>(value), life, condition));

    /// <summary>Returns false for a key that is missing or exists, as the operation has it.</summary>
    /// <exception cref="CommandException">The storage failed.</exception>
    public bool Succeeded(Outcome outcome)
    {
        StoreOutcome = outcome;
        return outcome is Outcome.Done or Outcome.Missing or Outcome.Exists
            ? outcome == Outcome.Done
            : throw Errors.StorageFailed(outcome);
    }

    public void Dispose() => _read?.Dispose();
}
